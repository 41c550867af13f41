# A single-node cluster for clients on this machine. All settings: /usr/share/doc/meridian/configuration.md
#
# Set cluster, node and regions before the first start, which binds the data directory to them.
# "meridian config check --config /etc/meridian/node.yaml" validates this file.
cluster: meridian
node: node-1
# The only folder that the service may write to.
data: /var/lib/meridian
# Generated at installation; must be the same on all nodes. Anyone who can read it can run any admin operation.
peer-secret-file: peer-secret
# To serve Kafka clients, add kafka: "127.0.0.1:9092". See /usr/share/doc/meridian/kafka.md
listen: {resp: "127.0.0.1:6379", rest: "127.0.0.1:8080", console: "127.0.0.1:8000", admin: "127.0.0.1:9400"}
regions:
  local: {nodes: {node-1: "127.0.0.1:7400"}}
databases:
  default:
    id: 0
    home: local
    users:
      # Generated at installation; must be the same on all nodes.
      default: {token-file: token}
