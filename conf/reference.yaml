# Every key of a node's configuration with its default. What is left out, key or section, has its default;
# without a list of members the node is a cluster of one.
#
# Durations are written like 250ms, 2s, 5m or 1h, sizes like 512, 4KiB, 1MiB or 1GiB; 1MB is 1000000 bytes.
# What a value may be stands behind it. ReferenceFileTest writes this file from Settings.java.

# Which of the members this node is; required where members are listed.
node_id: node1  # 1 to 32 characters of A-Z a-z 0-9 . _ -

# Holds everything of this node; a relative path starts at the working directory of the process.
data_dir: ./data  # the path of a folder

# The same on all members and in no other cluster, so that two never mix.
cluster_id: trivet  # 1 to 64 characters of A-Z a-z 0-9 . _ -

members:
  - # The name of the member, unique in the cluster.
    id: node1  # 1 to 32 characters of A-Z a-z 0-9 . _ -
    # Where the member listens to the others: a trusted network, or raft.tls; write IPv6 as "[::1]:9080".
    raft: 127.0.0.1:9080  # an address host:port that others can reach, with a port from 1 to 65534
    # Where clients reach the member.
    http: 127.0.0.1:8080  # an address host:port that others can reach, with a port from 1 to 65534

http:
  # What to listen on for clients, 0.0.0.0 for all; without it, the http address of this node in members.
  listen: 127.0.0.1:8080  # an address host:port, with a port from 1 to 65534
  # Where to serve /livez, /readyz, /health and /metrics too, without TLS and without a token.
  probe_listen: none  # an address host:port, with a port from 1 to 65534, or none
  # Threads that read and write sockets, and the store while its disk is quick; auto is half the cores, 1 to 8.
  io_threads: auto  # an integer from 1 to 64 or auto
  # Threads that read the store from a slow disk, or answer about the cluster; auto is twice the cores, at least 4.
  worker_threads: auto  # an integer from 1 to 1024 or auto
  # How long a client may take to send the headers of a request.
  request_header_timeout: 10s  # a duration from 100ms to 10m
  # How long a client may take to send the body of a request.
  request_body_timeout: 30s  # a duration from 100ms to 10m
  # How long a connection stays open between requests; more than the 60s for which load balancers reuse one.
  idle_timeout: 75s  # a duration from 100ms to 24h
  # Requests that take longer are logged, with what they waited for; 0 turns that off.
  slow_request: 1s  # a duration from 0ms to 24h
  # How many connections of clients are open at most; fewer if the limit of open files is too low for them.
  max_connections: 12000  # an integer from 1 to 1000000
  # Sites whose pages may call this node from a browser, besides its own; those of all others are refused.
  allowed_origins: []  # a list of origins such as [https://app.example.com]
  tls:
    # The certificate that clients see, in PEM, with those between it and its CA; it turns TLS on.
    certificate: none  # the path of a file or none
    # The private key of that certificate, not encrypted.
    key: none  # the path of a file or none
    # The CA whose certificate every client has to have, if any.
    client_ca: none  # the path of a file or none
    # Whether clients may connect without TLS too, while a cluster changes over.
    optional: false  # true or false

raft:
  # What to listen on for other members, 0.0.0.0 for all; without it, the raft address of this node in members.
  listen: 127.0.0.1:9080  # an address host:port, with a port from 1 to 65534
  # How long a member hears nothing from a leader before it asks for an election.
  election_timeout: 1s  # a duration from 100ms to 60s
  # How often a node takes a snapshot, behind which the log is cut.
  snapshot_interval: 10m  # a duration from 1s to 24h
  # After how many entries, or writes in them, it is taken early; ten times as many while a member catches up.
  snapshot_log_entries: 1000000  # an integer from 1 to 1000000000
  # After how much of the log it is taken early; ten times as much while a member catches up.
  snapshot_log_size: 128MiB  # a size from 1MiB to 1024GiB
  # How long a round that confirms the leader for waiting reads may take before it is given up.
  read_round_timeout: 1s  # a duration from 10ms to 60s
  # How often a node checks how far behind the leader it is, which bounds the age of stale reads.
  freshness_probe_interval: 1s  # a duration from 10ms to 60s
  # How long a leader that stops waits for another member to take over.
  transfer_timeout: 3s  # a duration from 100ms to 5s
  # How many log entries a follower lags behind before the leader logs a warning.
  lag_warning: 10000  # an integer from 1 to 1000000000
  # Whether this node keeps the cluster's level as it is, so that an upgrade can be taken back.
  hold_level: false  # true or false
  tls:
    # The certificate that other members see, as a server's and a client's; it turns TLS on.
    certificate: none  # the path of a file or none
    # The private key of that certificate, not encrypted.
    key: none  # the path of a file or none
    # The cluster's own CA: each owner of a certificate of it counts as a member.
    ca: none  # the path of a file or none
    # Whether members may connect without TLS too, while a cluster changes over.
    optional: false  # true or false

auth:
  # A token that allows everything. It turns tokens on: without one, every client may do everything.
  root_token: none  # a token of 1 to 1000 characters of A-Z a-z 0-9 - . _ ~ + / =, or none
  # The same in a file of its own, which is read again when it changes.
  root_token_file: none  # the path of a file or none
  # Whether a client without a token is the user or the token that its certificate has as its common name.
  client_certificates: false  # true or false
  # Whether /metrics can be read without a token.
  open_metrics: true  # true or false

limits:
  # The longest key.
  max_key: 4096  # a size from 1B to 4096B
  # The longest value.
  max_value: 1536KiB  # a size from 1B to 16MiB
  # The longest content type of a value.
  max_content_type: 255  # a size from 1B to 4096B
  # How long a request waits for its outcome when it does not say; at most limits.max_timeout.
  default_timeout: 5s  # a duration from 1ms to 60s
  # The longest timeout that a request may ask for.
  max_timeout: 60s  # a duration from 1ms to 60s
  # How many writes may wait for their outcome; more are refused as overload.
  max_inflight_writes: 4096  # an integer from 1 to 1000000
  # How many reads may wait for their answer; more are refused as overload.
  max_inflight_reads: 16384  # an integer from 1 to 1000000
  # How many reads may wait for a change, and how many requests for a lock; more are refused as overload.
  max_waits: 10000  # an integer from 1 to 1000000
  # How many watches may be open; more are refused as overload. See docs/disk-and-memory.md for their other limits.
  max_watches: 50000  # an integer from 1 to 1000000
  # How many entries a page of a list may be asked for.
  max_page: 1000  # an integer from 1 to 10000
  # How many long lists are read from the store at the same time, a thread each; the others take turns.
  max_lists: 2  # an integer from 1 to 1000
  # How many comparisons and operations a transaction may have.
  max_operations: 1000  # an integer from 1 to 10000
  # The longest request with a transaction.
  max_transaction: 8MiB  # a size from 1KiB to 8MiB
  # Memory for the bodies of all requests under way; holds at least one of the longest, as JSON.
  max_inflight_bytes: 64MiB  # a size from 1KiB to 1024GiB
  # How many writes may wait for a connection to the leader; more are refused as overload.
  max_forwards: 4096  # an integer from 1 to 1000000
  # How many requests a second one client may send; 0 is for any number.
  rate: 0  # an integer from 0 to 1000000
  # How large the store may get; beyond that writes are refused, and deletions go on.
  max_store: 1024GiB  # a size from 1MiB to 1024GiB
  # How much of the disk stays free at least; below that writes are refused, and deletions go on.
  min_free_disk: 1GiB  # a size from 0 to 1024GiB

retention:
  # How many of the newest revisions stay readable; older ones are compacted.
  revisions: 100000  # an integer from 1 to 1000000000000
  # How long every state stays readable at least, however many revisions that takes.
  min_age: 5m  # a duration from 0ms to 24h
  # How often the leader looks for what to compact.
  interval: 1s  # a duration from 10ms to 1h

storage:
  # Memory for data read from disk.
  block_cache: 48MiB  # a size from 1MiB to 1024GiB
  # Memory for current records of up to some 300 bytes, key included, which are then not looked up.
  row_cache: 48MiB  # a size from 1MiB to 1GiB
  # Memory for data not yet written to disk.
  write_buffer: 32MiB  # a size from 1MiB to 1GiB
  # Whether a node whose data is damaged repairs itself at its next start.
  repair: true  # true or false
  # A node that needs more repairs within 24 hours stays down, as its disk is bad.
  max_repairs_per_day: 2  # an integer from 1 to 1000

audit:
  # Gets a line for each write, each refusal and each act of an operator; outside data_dir, in a folder that exists.
  file: none  # the path of a file or none
  # Whether nothing is done that cannot be recorded; otherwise a full disk only costs lines.
  required: false  # true or false
  # Whether reads of data have lines too.
  reads: false  # true or false
  # After how many bytes the file is renamed, with .1 at its end, and a new one begun.
  max_size: 100MiB  # a size from 1KiB to 1024GiB
  # How many files are kept, with the one that is written.
  max_files: 10  # an integer from 2 to 10000
