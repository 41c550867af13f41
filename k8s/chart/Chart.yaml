# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: meridian
description: A Redis-compatible, strongly consistent, geo-distributed datastore. One release is one region.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.27.0-0"
keywords: [redis, raft, database]
annotations:
  licenses: Apache-2.0
