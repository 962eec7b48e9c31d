apiVersion: v1
kind: ConfigMap
metadata: {name: server}
data:
  API_TOKEN: TokenPw81kdJ3x
  server.yaml: |
    level: three
    database:
      password: ThirdPw81kdJ3x
    mail:
      token: MailPw81kdJ3x
