# docs/operations/kubernetes.md has the steps for upgrades and repairs. Unknown values are rejected.

# No image is published yet. Build an image with deploy/Containerfile, and push it to your cluster's registry.
image:
  # Put before the repository, unless it is empty.
  registry: ""
  repository: sluice
  # Empty for the chart's appVersion.
  tag: ""
  # For example sha256:0123….
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The resources are named RELEASE-sluice, or sluice in a release of that name. The first value replaces "sluice", and
# the second value the whole name. Set them only at the first installation, because the names identify the volumes.
nameOverride: ""
fullnameOverride: ""

# The number of nodes: 1, or 3 or more. To change it, follow "Add nodes" or "Remove a node" in the guide.
replicas: 3

# The label that names a zone. Pods are spread by this label, and a node reads node.zone from this label of its pod.
# Kubernetes 1.35 and later copies the label to the pod. With an earlier version, an admission policy must copy it.
# Empty for no zones.
zoneLabel: topology.kubernetes.io/zone

# The heap of a node. Set the memory in resources to about twice the heap; a limit that the heap does not fit is
# rejected. A node gets one event loop for every two CPUs of its limit, or of its request if it has no limit.
heap: 1g
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# The volume of each node. An upgrade cannot change these values. To grow the volumes, run `kubectl patch pvc` and
# `kubectl delete statefulset --cascade=orphan` first: see "Grow the volumes" in the guide.
storage:
  size: 20Gi
  # Empty for the default class, and "-" for volumes without a class.
  className: ""
  labels: {}
  annotations: {}

# Any other setting of docs/reference/settings.md, by its environment variable. It replaces the chart's own variable.
settings: {}
  # SLUICE_LOG_SHARDS: "4"
  # SLUICE_GATEWAY_ALLOWED_ORIGINS: https://shop.example.org,https://app.example.org

# Tenants and plans as part of the release. A job runs `sluice apply --safe` after each installation and upgrade.
tenants:
  # Definitions as in docs/operations/apply.md: their text, as with --set-file, or a list of documents.
  definitions: []
  # A ConfigMap of your own with further definitions, in keys that end with .yaml, .yml or .json.
  configMapName: ""
  # A secret whose keys become variables. Each new API key needs its secretEnv, since the job generates no secrets.
  secretName: ""
  # Whether to delete the unused queues and API keys that the definitions of a tenant omit.
  prune: false
  # Items that --safe lets pass, such as queue:acme/orders/created. Remove each after its upgrade.
  allow: []
  # Empty for 384Mi of memory.
  resources: {}

# The ports for AMQP and MQTT clients: 5672 and 1883, or with clientTls 5671 and 8883 instead.
amqp: true
mqtt: true

# The port for Kafka clients: 9092, or with clientTls 9093 instead.
kafka: false
# The address that is advertised to Kafka clients, and that a certificate must cover. Use "service" for
# NAME.NAMESPACE.svc, or a load balancer's HOST:PORT. If it is empty, each pod advertises its own name,
# POD.NAME-nodes.NAMESPACE.svc, which saves a hop.
kafkaAddress: ""

# The port for RocketMQ clients: 9876, or with clientTls 9877 instead.
rocketmq: false
# Like kafkaAddress. Through the service, clients recover sooner from the loss of a pod.
rocketmqAddress: "service"

# The port for Pulsar clients: 6650, or with clientTls 6651 instead.
pulsar: false

# The service for clients. With another type than ClusterIP, it omits the operators' ports, which NAME-ready has.
service:
  type: ClusterIP
  labels: {}
  annotations: {}
  # By port name, for example {tcp: 30610, amqp: 30672}.
  nodePorts: {}
  externalTrafficPolicy: ""
  loadBalancerClass: ""
  loadBalancerIP: ""
  loadBalancerSourceRanges: []

# An ingress for port 7611: HTTP, WebSocket, SQS and the console of tenants. With clientTls, that port speaks HTTPS.
ingress:
  enabled: false
  className: ""
  annotations: {}
  hostname: ""
  tlsSecretName: ""

# TLS for clients: a secret with tls.crt and tls.key. Operators then get TLS too, at port 7616.
clientTls:
  secretName: ""

# TLS between the nodes: a secret with ca.pem, and for each node sluice-0.pem and sluice-0.key, which
# `sluice ca issue sluice-0` creates. Without TLS, only the network policy protects the ports between the nodes.
# Changes of the secret reach running pods, and each node can read only its own private key.
# To switch clusterTls on in a running release, all nodes must stop at once: see "Switch on TLS" in the guide.
clusterTls:
  secretName: ""

# `helm install` creates the next two secrets. `helm template` (Argo CD, Kustomize) renders a job that creates them if
# they are missing. The job may create secrets, but may not read or change them. If you name both, there is no job.

# The cluster secret, which the nodes share: a secret with the key cluster.secret. If the name is empty, the chart
# generates the secret. Keep a copy, because without it you must recreate all signing keys.
clusterSecretName: ""

# The admin token: a secret with the key token. If the name is empty, the chart generates the secret. Running nodes pick
# up its changes. During a rotation, the value has two lines: see docs/operations/secrets.md.
admin:
  tokenSecretName: ""

# Single sign-on, which `sluice identity put` switches on: see docs/operations/identity.md.
signOn:
  # The console's client secret at the provider: a secret with the key clientSecret. Empty for a public client.
  clientSecretName: ""
  # The private CA of providers: a secret with the key ca.crt. Empty if Java trusts their certificates.
  caSecretName: ""
  # Whether users, including admins, may use their roles at the clients' port, https://HOST:7611/console/. With false,
  # they sign in behind the network policy, at https://HOST:7616/console/. Operators' tokens never work at 7611.
  atClientPort: false

# Backups by a CronJob: see docs/operations/data.md. They omit the cluster secret, so keep a copy of it elsewhere.
backup:
  # A cron schedule, for example "17 2 * * *". Empty for no backups.
  schedule: ""
  # The destination of the backups: either s3://BUCKET/PREFIX, or a PersistentVolumeClaim of your own.
  url: ""
  claimName: ""
  keep: 14
  # Whether to copy all files each time, as a bucket with an object lock needs.
  full: false
  # The maximum copy rate, in MiB per second.
  rate: 32
  # A backup that takes longer is stopped, so that the next backup can start.
  deadlineSeconds: 43200
  # A secret whose keys become variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""
  # Instead of access keys, a service account that has a role at the object store.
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
  # Who may reach the operators' ports, metrics included. `kubectl port-forward` always reaches them.
  operators:
    - podSelector:
        matchLabels:
          sluice/operator: "true"

# Resources for the Prometheus Operator. networkPolicy.operators must admit Prometheus.
metrics:
  # The labels by which your Prometheus selects these resources.
  labels: {}
  podMonitor:
    enabled: false
    interval: 15s
    # A secret with the key token, for an operator with the role metrics. Empty for the admin token.
    tokenSecretName: ""
  # The text of a rule file, for a PrometheusRule: --set-file metrics.rules=docs/alarms.yml
  rules: ""

# A job that rejects an upgrade if it would stop a node while another node is down.
upgradeCheck:
  enabled: true
# How long a terminating pod may wait for another node to return. Empty for a week in a cluster, and otherwise 90.
terminationGracePeriodSeconds:
podDisruptionBudget:
  enabled: true

# Pods start without a node, so that you can read and fill their volumes. All nodes must stop for this.
diagnosticMode:
  enabled: false

# Labels and annotations for all resources, and for the pods of the nodes.
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}
# Labels and annotations for the pods of all jobs.
jobs:
  podLabels: {}
  podAnnotations: {}

# These fields of Kubernetes apply to the pods of nodes and of jobs.
nodeSelector: {}
tolerations: []
priorityClassName: ""
runtimeClassName: ""
schedulerName: ""
hostAliases: []
dnsPolicy: ""
dnsConfig: {}
# Their fields replace those of the chart, which satisfy the Pod Security Standard "restricted".
podSecurityContext: {}
containerSecurityContext: {}
# Omits runAsUser, runAsGroup and fsGroup, for platforms that assign them, as OpenShift does.
omitUserIds: false

# The remaining values apply only to the pods of the nodes.
affinity: {}
# With soft, nodes prefer separate machines. With hard, they require them.
podAntiAffinityPreset: soft
# Empty to prefer separate zones and machines. A constraint without a labelSelector selects the nodes.
topologySpreadConstraints: []
# Also for the jobs that check upgrades and apply tenants. None of these pods gets a token for the Kubernetes API.
serviceAccount:
  create: false
  name: ""
  annotations: {}
# Timing fields of the probes, such as timeoutSeconds and failureThreshold.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}
# Options of `sluice up` that are not settings, such as --new-secret.
extraArgs: []
# Lists as in a pod. A variable of extraEnv replaces the chart's own variable.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
# A sidecar must end on SIGTERM, or it keeps its pod for the whole terminationGracePeriodSeconds.
sidecars: []

# Further resources of the release, as objects or as text. They may contain templates.
extraObjects: []
