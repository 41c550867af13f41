# SPDX-License-Identifier: Apache-2.0
#
# Configuration shared by all nodes. MERIDIAN_NODE selects the node that a container runs.
cluster: compose
data: /data
peer-secret: "demo-secret"
listen: {admin: "0.0.0.0:9400", console: "0.0.0.0:8000", kafka: "0.0.0.0:9092"}
operators: {demo: {token: "demo-operator-token", role: admin}}
# Kafka clients connect to the addresses under "kafka", which are the ports that compose.yaml publishes on the host.
regions:
  us-east:
    nodes: {us-east-1: "us-east-1:7400", us-east-2: "us-east-2:7400", us-east-3: "us-east-3:7400"}
    kafka: {us-east-1: "127.0.0.1:9092", us-east-2: "127.0.0.1:9093", us-east-3: "127.0.0.1:9094"}
  eu-west:
    nodes: {eu-west-1: "eu-west-1:7400", eu-west-2: "eu-west-2:7400", eu-west-3: "eu-west-3:7400"}
    kafka: {eu-west-1: "127.0.0.1:9102", eu-west-2: "127.0.0.1:9103", eu-west-3: "127.0.0.1:9104"}
  ap-south:
    nodes: {ap-south-1: "ap-south-1:7400", ap-south-2: "ap-south-2:7400", ap-south-3: "ap-south-3:7400"}
    kafka: {ap-south-1: "127.0.0.1:9112", ap-south-2: "127.0.0.1:9113", ap-south-3: "127.0.0.1:9114"}
databases:
  default: {id: 0, home: us-east, consistency: {resp: region, rest: region}, users: {default: {token: "demo-token"}}}
  eu-west: {id: 1, home: eu-west, consistency: {resp: region, rest: region}, users: {default: {token: "demo-token-1"}}}
  ap-south: {id: 2, home: ap-south, consistency: {resp: region, rest: region}, users: {default: {token: "demo-token-2"}}}
management:
  token-key: "the-token-key-of-the-demo-is-not-a-secret"
  accounts: {demo: {key: "demo-key"}}
