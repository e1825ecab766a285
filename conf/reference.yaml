# Every key of a node's configuration with its default. What is left out, key or section, has its default;
# without a list of members the node is a cluster of one.
#
# Durations are written like 250ms, 2s, 5m or 1h, sizes like 512, 4KiB, 1MiB or 1GiB; 1MB is 1000000 bytes.
# What a value may be stands behind it. ReferenceFileTest writes this file from Settings.java.

# The id of this node in members; required if members are listed.
node_id: node1  # 1 to 32 characters of A-Z a-z 0-9 . _ -

# The data directory, relative to the process's working directory. Any path may begin with $CONFIG_DIR or $STATE_DIR.
data_dir: ./data  # the path of a directory

# Must be the same on all members and unique to the cluster, so that two clusters never mix.
cluster_id: trivet  # 1 to 64 characters of A-Z a-z 0-9 . _ -

# Whether the node may listen beyond loopback without TLS and tokens, as in a service mesh or a private network.
trust_network: false  # true or false

members:
  - # The name of the member, unique in the cluster.
    id: node1  # 1 to 32 characters of A-Z a-z 0-9 . _ -
    # The member's peer address; write IPv6 as "[::1]:9080".
    raft: 127.0.0.1:9080  # an address host:port that others can reach, with a port from 1 to 65534
    # The member's advertised address for clients.
    http: 127.0.0.1:8080  # an address host:port that others can reach, with a port from 1 to 65534
    # Whether the member is to be an observer, which never votes. It is added after the voters have formed the cluster.
    observer: false  # true or false

cluster:
  # Whether empty nodes form a new cluster. With auto they do on loopback, and elsewhere wait for trivet init.
  form: auto  # auto, true or false
  # Whether a member with an empty data directory rejoins by itself while a quorum runs. The leader needs it too.
  rejoin: false  # true or false
  # How often a leader lets one member rejoin within 24 hours. A member that needs more has no persistent disk.
  max_rejoins_per_day: 5  # an integer from 1 to 1000

http:
  # The listen address for clients, 0.0.0.0 for all interfaces; by default this node's http address in members.
  listen: 127.0.0.1:8080  # an address host:port, with a port from 1 to 65534
  # An extra listen address for /livez, /readyz, /health and /metrics, without TLS or tokens.
  probe_listen: none  # an address host:port, with a port from 1 to 65534, or none
  # Threads for socket I/O, and for store reads while the disk is fast; auto is half the CPU cores, 1 to 8.
  io_threads: auto  # an integer from 1 to 64 or auto
  # Threads for reads from a slow disk and for cluster requests; auto is twice the CPU cores, at least 4.
  worker_threads: auto  # an integer from 1 to 1024 or auto
  # How long a client may take to send the headers of a request.
  request_header_timeout: 10s  # a duration from 100ms to 10m
  # How long a connection may make no progress while the body of a request is unfinished.
  request_body_timeout: 30s  # a duration from 100ms to 10m
  # The keep-alive timeout of idle connections; longer than the 60s for which load balancers reuse one.
  idle_timeout: 75s  # a duration from 100ms to 24h
  # Slower requests are logged, with what they waited for; 0 disables this.
  slow_request: 1s  # a duration from 0ms to 24h
  # The maximum number of client connections; reduced if the open file limit is too low.
  max_connections: 12000  # an integer from 1 to 1000000
  # Other origins that may call this node from a browser (CORS); all others are rejected.
  allowed_origins: []  # a list of origins such as [https://app.example.com]
  # Public names that clients may use for this node while it has neither tokens nor TLS; "*" allows all.
  allowed_hosts: []  # a list of names without ports, such as [kv.example.com], or [.example.com] for a whole domain
  tls:
    # The server certificate for clients, in PEM, with its intermediate certificates; enables TLS.
    certificate: none  # the path of a file or none
    # The unencrypted private key of that certificate.
    key: none  # the path of a file or none
    # If set, every client needs a certificate from this CA (mutual TLS).
    client_ca: none  # the path of a file or none
    # Whether clients may also connect in plaintext, while a cluster migrates to TLS.
    optional: false  # true or false

raft:
  # The listen address for peers, 0.0.0.0 for all interfaces; by default this node's raft address in members.
  listen: 127.0.0.1:9080  # an address host:port, with a port from 1 to 65534
  # How long a member waits without a message from the leader before it starts an election.
  election_timeout: 1s  # a duration from 100ms to 60s
  # How often a node takes a snapshot and compacts its log.
  snapshot_interval: 10m  # a duration from 1s to 24h
  # This many log entries, or writes in them, trigger an early snapshot; ten times as many while a member catches up.
  snapshot_log_entries: 1000000  # an integer from 1 to 1000000000
  # This much log triggers an early snapshot; ten times as much while a member catches up.
  snapshot_log_size: 128MiB  # a size from 1MiB to 1024GiB
  # How long a round that confirms leadership for linearizable reads may make no progress.
  read_round_timeout: 1s  # a duration from 10ms to 60s
  # How often a node measures its lag behind the leader, which bounds the age of stale reads.
  freshness_probe_interval: 1s  # a duration from 10ms to 60s
  # How long a leader waits for the leadership transfer when it shuts down.
  transfer_timeout: 3s  # a duration from 100ms to 5s
  # How many log entries a follower lags behind before the leader logs a warning.
  lag_warning: 10000  # an integer from 1 to 1000000000
  # Whether this node holds the cluster at its current level, so that a downgrade remains possible.
  hold_level: false  # true or false
  # A leader hands over to a healthy voter with a higher priority. Any voter may win an election.
  leader_priority: 50  # an integer from 0 to 100
  tls:
    # The peer certificate, used as both server and client certificate; enables TLS.
    certificate: none  # the path of a file or none
    # The unencrypted private key of that certificate.
    key: none  # the path of a file or none
    # The members' CA; any certificate from it that allows serverAuth and has an allowed name is a member's.
    ca: none  # the path of a file or none
    # A member's certificate needs one of these as its CN or a DNS name; if empty, a member's ID or Raft host.
    allowed_names: []  # a list of names without wildcards, such as [node1, node2.example.com]
    # Whether members may also connect in plaintext, while a cluster migrates to TLS.
    optional: false  # true or false

auth:
  # A token with full access. It enables authentication: without it, every client has full access.
  root_token: none  # a token of 1 to 1000 characters of A-Z a-z 0-9 - . _ ~ + / =, or none
  # A file with the root token, which is reloaded when it changes.
  root_token_file: none  # the path of a file or none
  # Whether a client without a token is authenticated as the user or token in its certificate's common name (CN).
  client_certificates: false  # true or false
  # Whether /metrics can be read without a token.
  open_metrics: true  # true or false
  # How long a node without a leader serves stale reads to tokens and users, which may have been revoked.
  max_stale: 30s  # a duration from 1s to 720h

limits:
  # The maximum size of a key.
  max_key: 32KiB  # a size from 1B to 128KiB
  # The maximum size of a value.
  max_value: 1536KiB  # a size from 1B to 16MiB
  # The maximum length of a content type.
  max_content_type: 255  # a size from 1B to 4096B
  # The timeout of a request that specifies none, without its time in a queue; at most limits.max_timeout.
  default_timeout: 5s  # a duration from 1ms to 60s
  # The maximum timeout that a request may specify, and how long one without may wait in a queue.
  max_timeout: 60s  # a duration from 1ms to 60s
  # The maximum number of writes in flight; more are rejected as overload.
  max_inflight_writes: 4096  # an integer from 1 to 1000000
  # The maximum number of reads in flight; more are rejected as overload.
  max_inflight_reads: 16384  # an integer from 1 to 1000000
  # The maximum number of long-polling reads, and of waiting lock requests; more are rejected as overload.
  max_waits: 10000  # an integer from 1 to 1000000
  # The maximum number of open watches; more are rejected as overload.
  max_watches: 50000  # an integer from 1 to 1000000
  # The maximum number of entries in a page of a list.
  max_page: 1000  # an integer from 1 to 10000
  # How many long lists are read from the store concurrently, on one thread each; the others take turns.
  max_lists: 2  # an integer from 1 to 1000
  # The maximum number of comparisons in a transaction, and of operations in each of its lists.
  max_operations: 1000  # an integer from 1 to 100000
  # The maximum size of a transaction request.
  max_transaction: 8MiB  # a size from 1KiB to 8MiB
  # Memory for requests, as far as the heap allows; must fit the largest value, as JSON. Unread responses get as much.
  max_inflight_bytes: 64MiB  # a size from 1KiB to 1024GiB
  # How many forwarded writes may wait for a connection to the leader; more are rejected as overload.
  max_forwards: 4096  # an integer from 1 to 1000000
  # The rate limit for each client, in requests per second; 0 is unlimited.
  rate: 0  # an integer from 0 to 1000000
  # The maximum size of the store. History gives way first; then writes are rejected but deletes still work.
  max_store: 1024GiB  # a size from 1MiB to 1024GiB
  # The minimum free disk space. History gives way first; then writes are rejected but deletes still work.
  min_free_disk: 1GiB  # a size from 0 to 1024GiB

retention:
  # How many of the newest revisions stay readable; older ones are compacted.
  revisions: 100000  # an integer from 1 to 1000000000000
  # The minimum time before a revision is compacted, unless a member needs its space.
  min_age: 5m  # a duration from 0ms to 3660d
  # How often the leader checks whether compaction is due.
  interval: 1s  # a duration from 10ms to 1h

storage:
  # Memory for caching blocks read from disk.
  block_cache: 48MiB  # a size from 1MiB to 1024GiB
  # Memory for caching current records of up to about 300 bytes, including the key.
  row_cache: 48MiB  # a size from 1MiB to 1GiB
  # Memory for caching values of 1 KiB or more. Capped at a sixth of the direct memory that row_cache leaves.
  value_cache: 64MiB  # a size from 1MiB to 64GiB
  # Memory for data not yet written to disk.
  write_buffer: 32MiB  # a size from 1MiB to 1GiB
  # Whether a node with corrupt data repairs itself at its next start.
  repair: true  # true or false
  # A node that needs more repairs within 24 hours stays down, as its disk is bad.
  max_repairs_per_day: 2  # an integer from 1 to 1000

audit:
  # The audit log of writes, rejected requests and operator actions; must be in an existing directory outside data_dir.
  file: none  # the path of a file or none
  # Whether requests fail if they cannot be audited; otherwise a full disk only loses audit lines.
  required: false  # true or false
  # Whether data reads are audited too.
  reads: false  # true or false
  # The size at which the file is rotated; the old one gets the suffix .1.
  max_size: 100MiB  # a size from 1KiB to 1024GiB
  # How many files are kept, including the current one.
  max_files: 10  # an integer from 2 to 10000
