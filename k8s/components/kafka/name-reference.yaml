# SPDX-License-Identifier: Apache-2.0
#
# Applies an overlay's name suffix to the variable KAFKA_SERVICE too.
nameReference:
  - kind: Service
    fieldSpecs:
      - {kind: StatefulSet, path: spec/template/spec/containers/env/value}
