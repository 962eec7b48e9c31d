{{- /*
This template prepares the data for all other templates, and renders nothing. Helm runs the deepest
template first, so keep this file deeper than any other, including those in charts/.
*/ -}}

{{- /* Charts name their objects after the release. Those names must begin with d8a-INSTANCE-. */ -}}
{{- $_ := set .Release "Name" (printf "d8a-%s-%s" .Application.Instance.Name "PACKAGE_NAME") -}}

{{- /* Most charts append their own name, unless the name of the release contains it. */ -}}
{{- if not (or .Values.nameOverride (contains .Chart.Name "PACKAGE_NAME")) -}}
{{- $_ = set .Values "nameOverride" "PACKAGE_NAME" -}}
{{- end -}}

{{- /* Charts run values as templates. Settings must not be able to read the registry's credentials. */ -}}
{{- $_ = unset .Application.Package "Registry" -}}
