# One node of a Trivet cluster. This command prepares each server's configuration, with certificates and a root token:
#
#     trivet setup production node1=10.0.0.1 node2=10.0.0.2 node3=10.0.0.3
#
# Copy each server its directory, start the nodes, and run "trivet init" once. In the program's directory, which is /usr/lib/trivet
# with the .deb, docs/install.md has these steps, and conf/reference.yaml explains every key.
#
# To write the file yourself, change the names and addresses, and remove the # before them. The service of the .deb needs members; any
# other node that is started without them forms a cluster of its own, on loopback.

data_dir: /var/lib/trivet

# Which of the members this node is. It differs on each machine; all below is the same on all.
#node_id: node1

#cluster_id: production

# raft is where the nodes talk to each other: nobody else may reach it. http is where clients talk to them.
#members:
#  - {id: node1, raft: "10.0.0.1:7001", http: "10.0.0.1:8001"}
#  - {id: node2, raft: "10.0.0.2:7001", http: "10.0.0.2:8001"}
#  - {id: node3, raft: "10.0.0.3:7001", http: "10.0.0.3:8001"}

# On a network, a node needs TLS for clients and between the nodes, and a root token. If a service mesh or a private network keeps
# strangers out, you may set "trust_network: true" instead.
#http:
#  tls: {certificate: /etc/trivet/node.crt, key: /etc/trivet/node.key}
#raft:
#  tls: {certificate: /etc/trivet/node.crt, key: /etc/trivet/node.key, ca: /etc/trivet/ca.crt}
#auth:
#  root_token_file: /etc/trivet/root-token
