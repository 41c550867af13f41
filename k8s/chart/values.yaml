# SPDX-License-Identifier: Apache-2.0
#
# One release is one region. As they stand, these values make a whole cluster of three nodes; examples/three-regions.yaml
# makes one of several regions. ../README.md tells how to make the three Secrets that are named here.

# The cluster's name, and the region that this release runs. Neither can change later.
cluster: meridian
region: local

# All regions of the cluster, the same in each of its releases; empty for one that has no other than this.
#   - name: us-east
#     initialVoters: 3               # default: as below
#     statefulSet: meridian-us-east  # default: meridian-<name>, as in a release of that name
#     domain: us-east.example.com    # below which its pods have their names. Default: that of its headless Service,
#                                    # <statefulSet>-peers.<this namespace>.svc.<clusterDomain>
regions: []

# How many nodes a region has at the cluster's first start. Without groups they all vote, so an odd number is best. A region that is
# added to a cluster that runs has 0, under "regions", which leaves it out of node.yaml. For a database at home there,
# run "meridian admin add-region" first, and then set it to 3: see ../README.md.
initialVoters: 3
# How many pods this region has. Those beyond the first voters join by themselves, as learners. Before you lower it, have
# the cluster remove them: "meridian admin remove-node".
replicaCount: 3
# Whether a voter that finds its volume empty has itself replaced; else it waits for "meridian admin replace-node".
rejoinAfterLostVolume: true
# Whether a pod that knows the peer secret may add itself, and so get all data; else it waits for "meridian admin add-node".
acceptNewPods: true

# Settings of docs/configuration.md, put over those that the chart makes; the same in each release. Without
# "databases" there is one, "default", at home in the first region. Each database needs an id.
#   databases:
#     shop: {id: 0, home: local, users: {default: {token-file: /run/meridian/tokens/shop}}}
#   tls: {clients: required}
#   regions: {local: {groups: 3}}  # of three voters each, from the first start on: see docs/groups.md
config: {}

# Makes a new cluster of backups: each pod runs "meridian admin restore" with these options before its node first starts.
# Empty it again once all are ready. See ../README.md.
#   [--from-cluster, shop, --time, "2026-12-24T18:30:00Z"]
restoreOptions: []

image:
  repository: meridian
  # Default: the chart's appVersion.
  tag: ""
  # Counts instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

auth:
  # Each key is a file in /run/meridian/tokens; the database that the chart makes needs "default".
  existingSecret: meridian-tokens
  # Has the key "secret", by which the nodes of all regions know each other.
  existingPeerSecret: meridian-peers

tls:
  # Nodes speak TLS with each other, and clients may.
  enabled: true
  # Has tls.crt, tls.key and ca.crt: one certificate for all pods, for *.<domain>, good for servers and clients.
  existingSecret: meridian-certificates
  # Has cert-manager make the certificate instead, into the Secret <fullname>-tls.
  certManager:
    enabled: false
    # The same authority in all regions; one that fills in ca.crt.
    issuerRef: {}
    # Names at which clients reach the nodes, besides those of the Services.
    extraDnsNames: []

# Half of the memory is the heap, which holds all keys of all regions. No limit of CPU: a leader that is throttled looks
# like one that is gone.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
# More options for the JVM.
javaOptions: ""

# Each write waits for an fsync: use disks where that is honest and fast. Kubernetes lets none of these change later.
persistence:
  size: 20Gi
  # Empty for the default class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  annotations: {}

service:
  resp: {type: ClusterIP, port: 6379, annotations: {}}
  rest: {type: ClusterIP, port: 80, annotations: {}}
  peers: {annotations: {}}

serviceAccount:
  create: true
  name: ""
  annotations: {}

podDisruptionBudget:
  enabled: true
  # Two of three nodes are a majority, one is none.
  maxUnavailable: 1

# Besides those who are named here, pods of this namespace may be clients, and nodes of this cluster in it peers.
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector: {matchLabels: {meridian.io/clients: "true"}}
  # Nodes in other namespaces or Kubernetes clusters, such as {ipBlock: {cidr: 10.1.0.0/16}}.
  peers: []
  # Who may reach the admin port.
  monitoring:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  # Rules for what nodes reach besides each other and DNS, such as the storage of backups.
  extraEgress: []

metrics:
  serviceMonitor:
    enabled: false
    labels: {}
    interval: 15s
    scrapeTimeout: 10s
    metricRelabelings: []
  # The alerts of monitoring/alerts.yaml. They cover all nodes that a Prometheus scrapes: one release is enough for it.
  prometheusRule:
    enabled: false
    labels: {}
    # Where your people read docs/operations.md.
    runbookUrl: docs/operations.md
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap with monitoring/dashboards, for Grafana's sidecar; one release is enough, too.
  dashboards:
    enabled: false
    labels: {grafana_dashboard: "1"}

# Loading a large snapshot may take minutes; only then is a node that does not answer restarted.
startupProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
# At most 20 s of preStop, then timeouts.shutdown (20 s), then some.
terminationGracePeriodSeconds: 60
updateStrategy:
  type: RollingUpdate

# One that has no labelSelector gets that of this release's pods.
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
  - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
nodeSelector: {}
affinity: {}
tolerations: []
priorityClassName: ""

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

commonLabels: {}
podLabels: {}
podAnnotations: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
