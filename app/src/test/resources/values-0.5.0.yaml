# The defaults of the chart of 0.5.0.
image:
  repository: sluice
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
replicas: 3
zoneLabel: topology.kubernetes.io/zone
heap: 1g
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi
storage:
  size: 20Gi
  className: ""
settings: {}
amqp: true
mqtt: true
kafka: false
kafkaAddress: ""
clientTls:
  secretName: ""
clusterTls:
  secretName: ""
clusterSecretName: ""
admin:
  tokenSecretName: ""
signOn:
  clientSecretName: ""
  caSecretName: ""
  atClientPort: false
backup:
  schedule: ""
  url: ""
  claimName: ""
  keep: 14
  full: false
  rate: 32
  deadlineSeconds: 43200
  secretName: ""
  serviceAccountName: ""
  env: {}
  resources:
    requests:
      cpu: 100m
      memory: 384Mi
    limits:
      memory: 384Mi
networkPolicy:
  enabled: true
  clients: []
  operators:
    - podSelector:
        matchLabels:
          sluice/operator: "true"
