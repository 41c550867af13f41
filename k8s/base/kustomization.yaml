# SPDX-License-Identifier: Apache-2.0
#
# One region. On its own it is a complete three-node cluster for evaluation; an overlay makes it one of several regions.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - statefulset.yaml
  - services.yaml
  - poddisruptionbudget.yaml
  - networkpolicy.yaml
# Uncomment to serve Kafka clients, here and in all overlays.
# components: [../components/kafka]
# The name ends with a hash of the content, so a change triggers a rolling restart.
configMapGenerator:
  - name: meridian-config
    files:
      - node.yaml
labels:
  - pairs:
      app.kubernetes.io/part-of: meridian
    includeTemplates: true
images:
  - name: meridian
    newTag: 0.5.0
