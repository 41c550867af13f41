# SPDX-License-Identifier: Apache-2.0
#
# Edge nodes alone, for a Kubernetes cluster that has no region.
edge:
  enabled: true
  standalone: true
  origins:
    - rediss://us-east.example.com:6379
    - rediss://eu-west.example.com:6379
  originCaSecret: meridian-origin-ca
