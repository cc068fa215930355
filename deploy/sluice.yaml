# Configuration of a Sluice node. As it stands here it is one node that only this machine reaches.
#
# A line such as "#name: value" is a setting that is off: remove the # to set it.
# docs/reference/settings.md lists all settings.
# Try a change before you restart: sluice config print --config FILE

node:
  id: n1
  # Everything the node keeps. Put it on a disk of its own: a backlog needs free space.
  data: /var/lib/sluice/data

gateway:
  # The address that clients connect to. Before you open it to others, set tls and read docs/operations/security.md.
  host: 127.0.0.1
  # The name that clients are told, where it differs from host: behind NAT, or with host 0.0.0.0.
  #advertisedHost: queues.example.com
  tcpPort: 7610
  httpPort: 7611
  #tls: {cert: /etc/sluice/n1.pem, key: /etc/sluice/n1.key}
  # Load balancers that send a PROXY protocol header.
  #proxies: [10.0.0.0/24]

# For clients of RabbitMQ, JMS and MQTT. With gateway.tls, use tlsPort: 5671 and 8883.
#amqp: {port: 5672}
#mqtt: {port: 1883}

# For Kafka's clients, which connect to each node at its gateway.advertisedHost. With gateway.tls, use tlsPort: 9093.
#kafka: {port: 9092}

# Operators get an address of their own; the port above then serves clients only.
#admin: {host: 127.0.0.1, port: 7615}

# Three nodes or more: the same list and secretKey on each, and node.id above is the node's own. Files: sluice ca --help
#cluster:
  #host: 10.0.0.1
  #nodes: [n1=10.0.0.1:7612, n2=10.0.0.2:7612, n3=10.0.0.3:7612]
  #secretKey: /etc/sluice/cluster.secret
  #tls: {cert: /etc/sluice/n1.pem, key: /etc/sluice/n1.key, ca: /etc/sluice/ca.pem}

log:
  # Publishes are refused while less than this is free on the disk.
  reserveBytes: 256MB
  # Decided when the node or cluster starts for the first time. More of them need a larger SLUICE_HEAP.
  #shards: 3

logging:
  # json: one object a line, for a log collector.
  format: text
