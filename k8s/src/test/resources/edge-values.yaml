# SPDX-License-Identifier: Apache-2.0
#
# Values with which the chart renders all that it can for edge nodes, beside a region.
edge:
  enabled: true
  origins: [rediss://us-east.example.com:6379]
  originCaSecret: meridian-certificates
  tlsSecret: edge-certificate
  replicaCount: 3
  config: {cache-size: 64MiB, tls: {clients: required}}
  javaOptions: -XX:MaxRAMPercentage=60
  service: {type: LoadBalancer, respPort: 6380, restPort: 443, annotations: {internal: "true"}}
  nodeSelector: {city: lima}
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: shop}}}
  tolerations: [{key: edge, operator: Exists}]
  priorityClassName: high
  podLabels: {tier: cache}
  podAnnotations: {owner: shop}
imagePullSecrets: [{name: registry}]
commonLabels: {team: shop}
networkPolicy:
  edgeClients: [{ipBlock: {cidr: 203.0.113.0/24}}]
metrics:
  serviceMonitor: {enabled: true, labels: {release: prometheus}, metricRelabelings: [{action: labeldrop, regex: id}]}
