# The name and the requirements of the package. The version is added by "packages build".
apiVersion: v1
type: Application
name: PACKAGE_NAME
stage: Experimental
category: Other
descriptions:
  en: One line that says what an instance of PACKAGE_NAME does.
requirements:
  kubernetes:
    constraint: ">= 1.29"
