# SPDX-License-Identifier: Apache-2.0
#
# Values with which the chart renders all that it can.
cluster: shop
region: north
regions:
  - {name: north, statefulSet: shop}
  - {name: south, initialVoters: 1, domain: south.example.com}
initialVoters: 5
replicaCount: 5
config:
  tls: {clients: required}
  regions: {north: {leader: shop-1}}
  databases:
    shop: {id: 1, home: south, commands-per-day: 20000000, users: {default: {token-file: /run/meridian/tokens/default}}}
image: {repository: registry.example/meridian, digest: "sha256:abababababababababababababababababababababababababababababababab", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
nameOverride: store
fullnameOverride: shop
clusterDomain: example.internal
auth: {existingSecret: tokens, existingPeerSecret: peers}
tls:
  certManager: {enabled: true, issuerRef: {name: ours, kind: ClusterIssuer}, extraDnsNames: [redis.example.com]}
javaOptions: -XX:MaxRAMPercentage=60
persistence: {size: 1Ti, storageClass: fast, annotations: {backup: never}}
kafka: {enabled: true, externalAddress: "kafka.example.com:9094"}
service:
  kafka: {type: LoadBalancer, port: 9094}
  resp: {type: LoadBalancer, port: 6380, annotations: {internal: "true"}}
  peers: {annotations: {zone: north.example.com}}
serviceAccount: {name: nodes, annotations: {role: backups}}
networkPolicy:
  kafkaClients: [{ipBlock: {cidr: 203.0.113.0/24}}]
  peers: [{ipBlock: {cidr: 10.1.0.0/16}}]
  extraEgress: [{ports: [{port: 443}]}]
metrics:
  serviceMonitor: {enabled: true, labels: {release: prometheus}, metricRelabelings: [{action: labeldrop, regex: id}]}
  prometheusRule: {enabled: true, runbookUrl: "https://wiki.example.com/operations", disabled: [MeridianQuotaReached]}
  dashboards: {enabled: true}
updateStrategy: {rollingUpdate: {partition: 2}}
nodeSelector: {topology.kubernetes.io/region: north}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {team: shop}}}
tolerations: [{key: disks, operator: Exists}]
priorityClassName: high
commonLabels: {team: shop}
podLabels: {tier: data}
podAnnotations: {owner: ada}
extraEnv: [{name: MERIDIAN_LOGGING_LEVEL, value: debug}]
extraEnvFrom: [{secretRef: {name: storage}}]
extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
extraVolumeMounts: [{name: backups, mountPath: /backups}]
