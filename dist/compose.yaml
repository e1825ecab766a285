# Three nodes on one machine, to try things out: docker compose up. Clients reach them at 127.0.0.1:8001, 8002 and 8003.
# They have neither TLS nor tokens, so publish their ports on no other address. For servers, use "trivet setup".
x-node: &node
  image: trivet
  restart: on-failure
  stop_grace_period: 20s
  configs:
    - {source: cluster, target: /etc/trivet/trivet.yaml}

services:
  node1:
    <<: *node
    command: [server, --config, /etc/trivet/trivet.yaml, --set, node_id=node1]
    ports: ["127.0.0.1:8001:8080"]
    volumes: ["node1:/var/lib/trivet"]
  node2:
    <<: *node
    command: [server, --config, /etc/trivet/trivet.yaml, --set, node_id=node2]
    ports: ["127.0.0.1:8002:8080"]
    volumes: ["node2:/var/lib/trivet"]
  node3:
    <<: *node
    command: [server, --config, /etc/trivet/trivet.yaml, --set, node_id=node3]
    ports: ["127.0.0.1:8003:8080"]
    volumes: ["node3:/var/lib/trivet"]

volumes:
  node1:
  node2:
  node3:

configs:
  cluster:
    content: |
      data_dir: /var/lib/trivet
      cluster_id: compose
      # Only this machine and this project's containers are meant to reach the nodes.
      trust_network: true
      # As on loopback, three empty volumes form a new cluster, without "trivet init".
      cluster: {form: true}
      http: {listen: "0.0.0.0:8080"}
      raft: {listen: "0.0.0.0:7001"}
      members:
        - {id: node1, raft: "node1:7001", http: "node1:8080"}
        - {id: node2, raft: "node2:7001", http: "node2:8080"}
        - {id: node3, raft: "node3:7001", http: "node3:8080"}
