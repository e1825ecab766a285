# One node of a Trivet cluster. In the program's directory, which is /usr/lib/trivet with the .deb, conf/reference.yaml explains
# every key, and docs/install.md the way to a cluster.
# Change the names and addresses, and remove the # before them. The service of the .deb needs that; any other node that is started
# without members forms a cluster of its own.

data_dir: /var/lib/trivet

# Which of the members this node is. It differs on each machine; all below is the same on all.
#node_id: node1

#cluster_id: production

# raft is where the nodes talk to each other: nobody else may reach it. http is where clients talk to them.
#members:
#  - {id: node1, raft: "10.0.0.1:7001", http: "10.0.0.1:8001"}
#  - {id: node2, raft: "10.0.0.2:7001", http: "10.0.0.2:8001"}
#  - {id: node3, raft: "10.0.0.3:7001", http: "10.0.0.3:8001"}

# TLS for clients, and between the nodes. `trivet certs` makes the files for those who have none.
#http:
#  tls: {certificate: /etc/trivet/node.crt, key: /etc/trivet/node.key}
#raft:
#  tls: {certificate: /etc/trivet/node.crt, key: /etc/trivet/node.key, ca: /etc/trivet/ca.crt}
