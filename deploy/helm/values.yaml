# No image is published yet: build one with deploy/Containerfile and push it where the cluster finds it.
image:
  repository: sluice
  # Empty for the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# 1, or 3 and more. Decided at the first installation: docs/operations/cluster.md says how a cluster gets another node.
replicas: 3

# The label that names a zone. Pods are spread by it, and a node takes node.zone from this label of its pod. Kubernetes
# copies it there from 1.35 on; before that, an admission policy must. Empty for no zones.
zoneLabel: topology.kubernetes.io/zone

# The heap of a node. Memory in resources: about twice as much. A node gets one event loop for every two CPUs of
# its limit, or else of its request.
heap: 1g
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

storage:
  size: 20Gi
  # Empty for the default class.
  className: ""

# Any other setting of docs/reference/settings.md, by its environment variable.
settings: {}
  # SLUICE_LOG_SHARDS: "4"

# Ports for clients of AMQP and MQTT: 5672 and 1883, or with clientTls 5671 and 8883 instead.
amqp: true
mqtt: true

# The port for Kafka's clients: 9092, or with clientTls 9093 instead.
kafka: false
# The address that they are told, which a certificate must cover: "service" for NAME.NAMESPACE.svc, or a load balancer's
# HOST:PORT. Empty for each pod's own name, POD.NAME-nodes.NAMESPACE.svc, which saves a hop.
kafkaAddress: ""

# TLS for clients: a secret with tls.crt and tls.key. Operators then get TLS too, at port 7616.
clientTls:
  secretName: ""

# TLS between the nodes: a secret with ca.pem, and for each node sluice-0.pem and sluice-0.key, made by
# `sluice ca issue sluice-0`. Without it, only the network policy keeps others off the ports between the nodes.
# Changes of the secret reach running pods, and each node sees only its own key.
clusterTls:
  secretName: ""

# `helm install` makes the next two secrets. `helm template` (Argo CD, Kustomize) renders a job that creates them if they
# are missing. It may create secrets, but neither read nor change one. If both are named here, there is no job.

# The secret that the nodes share: a secret with the key cluster.secret. Empty to have one made. Keep a copy: without
# it, signing keys must be made anew.
clusterSecretName: ""

# The operators' token: a secret with the key token. Empty to have one made. Running nodes follow its changes, and
# during a rotation it has two lines: see docs/operations/security.md.
admin:
  tokenSecretName: ""

# Single sign-on, which `sluice identity put` switches on: see docs/operations/identity.md.
signOn:
  # The console's client secret at the provider: a secret with the key clientSecret. Empty for a public client.
  clientSecretName: ""
  # The private CA of providers: a secret with the key ca.crt. Empty if Java trusts their certificates.
  caSecretName: ""
  # Whether people, also admins, may use their roles at the clients' port, https://HOST:7611/console/. With false,
  # they sign in behind the network policy, at https://HOST:7616/console/. Operators' tokens never work at 7611.
  atClientPort: false

# Backups by a CronJob: see docs/operations/data.md. They lack the cluster's secret, so keep a copy of that elsewhere.
backup:
  # As for cron, for example "17 2 * * *". Empty for no backups.
  schedule: ""
  # Where they go: either s3://BUCKET/PREFIX, or a PersistentVolumeClaim of your own.
  url: ""
  claimName: ""
  keep: 14
  # Whether to copy all files each time, as a bucket with an object lock needs.
  full: false
  # MB a second.
  rate: 32
  # A backup that takes longer is ended, so that the next one can start.
  deadlineSeconds: 43200
  # A secret whose keys become variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""
  # In place of keys: a service account that has a role at the store.
  serviceAccountName: ""
  # Further variables, such as AWS_REGION, AWS_ENDPOINT_URL and AWS_S3_ADDRESSING_STYLE.
  env: {}
  resources:
    requests:
      cpu: 100m
      memory: 384Mi
    limits:
      memory: 384Mi

networkPolicy:
  # Takes effect only where the cluster's network plugin enforces policies.
  enabled: true
  # Who may reach the clients' ports: a list of peers, for example [{namespaceSelector: {}}]. Empty for everybody.
  clients: []
  # Who may reach the operators' ports, metrics included. `kubectl port-forward` always may.
  operators:
    - podSelector:
        matchLabels:
          sluice/operator: "true"
