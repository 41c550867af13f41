# SPDX-License-Identifier: Apache-2.0
#
# For Kafka clients of this region. Any node serves any partition.
apiVersion: v1
kind: Service
metadata:
  name: meridian-kafka
  labels:
    app.kubernetes.io/name: meridian
spec:
  selector:
    app.kubernetes.io/name: meridian
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
      appProtocol: kafka
