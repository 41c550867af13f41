# SPDX-License-Identifier: Apache-2.0
#
# Serves Kafka clients on port 9092. All pods advertise the Service meridian-kafka, so clients see one broker.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
configurations:
  - name-reference.yaml
patches:
  - target: {kind: StatefulSet, name: meridian}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: kafka, containerPort: 9092}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: MERIDIAN_LISTEN_KAFKA, value: "0.0.0.0:9092"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: KAFKA_SERVICE, value: meridian-kafka}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
      # For clients outside Kubernetes, put the load balancer's address here.
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: MERIDIAN_KAFKA_ADVERTISED_ADDRESS, value: "$(KAFKA_SERVICE).$(POD_NAMESPACE).svc:9092"}
  # The first rule admits clients.
  - target: {kind: NetworkPolicy, name: meridian}
    patch: |
      - {op: test, path: /spec/ingress/0/ports/0/port, value: resp}
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: kafka}}
