# SPDX-License-Identifier: Apache-2.0
#
# One release is one region. The defaults give a complete cluster of three nodes; examples/three-regions.yaml gives
# a multi-region cluster. ../README.md explains how to create the three Secrets named here.

# The cluster's name, and the region that this release runs. Neither can change later.
cluster: meridian
region: local

# All regions of the cluster, identical in each release. Leave it empty for a single-region cluster.
#   - name: us-east
#     initialVoters: 3               # default: as below
#     statefulSet: meridian-us-east  # default: meridian-<name>, as in a release of that name
#     domain: us-east.example.com    # the DNS domain of its pods. Default: that of its headless Service,
#                                    # <statefulSet>-peers.<this namespace>.svc.<clusterDomain>
regions: []

# The number of nodes per region at bootstrap. Unless "groups" is configured they all vote, so an odd number is best.
# For a region added to a running cluster, set it to 0 under "regions", which leaves the region out of node.yaml. To make
# that region a database's home, run "meridian admin add-region" first, then set it to 3. See ../README.md.
initialVoters: 3
# The number of pods in this region. Pods beyond the initial voters join automatically, and the rebalancer gives them
# replicas. Before you lower it, remove the surplus nodes with "meridian admin remove-node".
replicaCount: 3
# Whether a voter that finds its volume empty replaces itself. If false, it waits for "meridian admin replace-node".
rejoinAfterLostVolume: true
# Whether a pod that knows the peer secret may join, and so get all data. If false, it waits for
# "meridian admin add-node".
acceptNewPods: true

# Settings from docs/reference/settings.md, merged over those that the chart generates; identical in each release. Without
# "databases" there is one database, "default", whose home is the first region. Each database needs an id.
#   databases:
#     shop: {id: 0, home: local, users: {default: {token-file: /run/meridian/tokens/shop}}}
#   tls: {clients: required}
#   regions: {local: {groups: 3}}  # three voters each; must be set at bootstrap. See docs/operations/members.md
config: {}

# Restores a new cluster from backups: each pod runs "meridian admin restore" with these options before its node first
# starts. Clear it once all pods are ready. See ../README.md.
#   [--from-cluster, shop, --time, "2026-12-24T18:30:00Z"]
restoreOptions: []

image:
  repository: meridian
  # Default: the chart's appVersion.
  tag: ""
  # Takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

auth:
  # Each key becomes a file in /run/meridian/tokens. The chart's default database needs the key "default".
  existingSecret: meridian-tokens
  # Its key "secret" holds the peer secret, which authenticates the nodes of all regions to each other.
  existingPeerSecret: meridian-peers

tls:
  # TLS is required between nodes, and optional for clients.
  enabled: true
  # Holds tls.crt, tls.key and ca.crt: one certificate for all pods, for *.<domain>, valid for server and client use.
  existingSecret: meridian-certificates
  # Lets cert-manager issue the certificate instead, into the Secret <fullname>-tls.
  certManager:
    enabled: false
    # Must be the same CA in all regions, and an issuer that fills in ca.crt.
    issuerRef: {}
    # Names at which clients reach the nodes, besides those of the Services.
    extraDnsNames: []

# The heap is half of the memory, and holds all keys of all regions. There is no CPU limit, because a throttled leader
# looks like a failed one.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
# Additional JVM options.
javaOptions: ""

# Every write waits for an fsync, so use disks on which that is durable and fast. Kubernetes does not allow these values
# to change later.
persistence:
  size: 20Gi
  # Empty for the default class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  annotations: {}

# Serves the web console and the management API on port 8000, with the Service <fullname>-console. Set "management" under
# "config": accounts, a token key, and the addresses at which clients reach the other two Services. See
# docs/guides/databases.md.
console:
  enabled: false

# Serves Kafka clients on port 9092, with the Service <fullname>-kafka. See ../README.md.
kafka:
  enabled: false
  # The host:port at which clients outside Kubernetes reach that Service. All pods of this region then advertise it, to
  # every client. If empty, each pod advertises its own DNS name.
  externalAddress: ""

# Runs edge nodes: a Deployment and the Service <fullname>-edge. See docs/guides/edge.md. Of the values outside this section they
# use those for names, the image, probes, security contexts, the disruption budget, the network policy and metrics.
edge:
  enabled: false
  # Installs the edge nodes alone, without a region and its Secrets.
  standalone: false
  # The RESP ports of nodes, in order of preference.
  #   [rediss://us-east.example.com:6379, rediss://eu-west.example.com:6379]
  origins: []
  # A Secret whose key ca.crt signs the origins' certificates. If empty, the JDK's trust store is used.
  originCaSecret: ""
  # A Secret with tls.crt and tls.key, with which the edge offers TLS to its clients.
  tlsSecret: ""
  replicaCount: 2
  # Settings from docs/guides/edge.md, such as {cache-size: 1GiB, max-stale: 60s}.
  config: {}
  # Allow twice the cache's size, and at least 200Mi more than it.
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}
  javaOptions: ""
  service: {type: ClusterIP, respPort: 6379, restPort: 80, annotations: {}}
  nodeSelector: {}
  affinity: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}

service:
  resp: {type: ClusterIP, port: 6379, annotations: {}}
  rest: {type: ClusterIP, port: 80, annotations: {}}
  console: {type: ClusterIP, port: 8000, annotations: {}}
  kafka: {type: ClusterIP, port: 9092, annotations: {}}
  peers: {annotations: {}}

serviceAccount:
  create: true
  name: ""
  annotations: {}

podDisruptionBudget:
  enabled: true
  # Keeps a majority of three nodes running.
  maxUnavailable: 1

# Pods in this namespace are always allowed as clients, and this cluster's nodes in it as peers. These rules add to that.
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector: {matchLabels: {meridian.io/clients: "true"}}
  # Who else may reach the Kafka port, such as {ipBlock: {cidr: 203.0.113.0/24}}.
  kafkaClients: []
  # Who else may reach the edge nodes.
  edgeClients: []
  # Nodes in other namespaces or Kubernetes clusters, such as {ipBlock: {cidr: 10.1.0.0/16}}.
  peers: []
  # Who may reach the admin port.
  monitoring:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  # Egress rules for destinations other than peers and DNS, such as the backup target.
  extraEgress: []

metrics:
  serviceMonitor:
    enabled: false
    labels: {}
    interval: 15s
    scrapeTimeout: 10s
    metricRelabelings: []
  # The alerts of monitoring/alerts.yaml. They cover all nodes that a Prometheus scrapes, so enable them in one release.
  prometheusRule:
    enabled: false
    labels: {}
    # The URL of your copy of docs/runbooks.md. A copy of docs/operations.md also works: it has the same anchors.
    runbookUrl: docs/runbooks.md
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap with monitoring/dashboards, for Grafana's sidecar. Enable it in one release.
  dashboards:
    enabled: false
    labels: {grafana_dashboard: "1"}

# Loading a large snapshot may take minutes, so the startup probe waits that long before it restarts a node.
startupProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
# At most 20 s of preStop, then timeouts.shutdown (20 s), plus a margin.
terminationGracePeriodSeconds: 60
updateStrategy:
  type: RollingUpdate

# A constraint without a labelSelector selects this release's pods.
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
