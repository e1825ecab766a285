package io.trivet.server.config;

import static io.trivet.server.config.ValueType.address;
import static io.trivet.server.config.ValueType.certificateNames;
import static io.trivet.server.config.ValueType.count;
import static io.trivet.server.config.ValueType.duration;
import static io.trivet.server.config.ValueType.file;
import static io.trivet.server.config.ValueType.hosts;
import static io.trivet.server.config.ValueType.integer;
import static io.trivet.server.config.ValueType.listenAddress;
import static io.trivet.server.config.ValueType.name;
import static io.trivet.server.config.ValueType.orAuto;
import static io.trivet.server.config.ValueType.orNone;
import static io.trivet.server.config.ValueType.origins;
import static io.trivet.server.config.ValueType.path;
import static io.trivet.server.config.ValueType.secret;
import static io.trivet.server.config.ValueType.size;
import static io.trivet.server.config.ValueType.smallSize;
import static io.trivet.server.config.ValueType.yesOrNo;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Every key of the configuration: path, type with its range, default, meaning. The parser, the checks, {@code --set}
 * and {@code conf/reference.yaml} are based on this table.
 */
public final class Settings {
    /** The maximum number of voters. Beyond it, another voter makes writes slower rather than safer. */
    public static final int MAX_MEMBERS = 9;

    /** The maximum number of observers. The leader sends the log to each of them. */
    public static final int MAX_OBSERVERS = 30;

    private static final Map<String, Setting<?>> TABLE = new LinkedHashMap<>();
    private static final Pattern INDEX = Pattern.compile("\\[(?:0|[1-9][0-9]{0,3})]");
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    static final Setting<String> NODE_ID =
            setting("node_id", name(32), "node1", "The id of this node in members; required if members are listed.");
    static final Setting<Path> DATA_DIR = setting(
            "data_dir",
            path(),
            "./data",
            "The data directory, relative to the process's working directory. Any path may begin with $CONFIG_DIR or $STATE_DIR.");
    static final Setting<String> CLUSTER_ID = setting(
            "cluster_id",
            name(64),
            "trivet",
            "Must be the same on all members and unique to the cluster, so that two clusters never mix.");
    static final Setting<Boolean> TRUST_NETWORK = setting(
            "trust_network",
            yesOrNo(),
            "false",
            "Whether the node may listen beyond loopback without TLS and tokens, as in a service mesh or a private network.");

    static final Setting<String> MEMBER_ID =
            setting("members[].id", name(32), "node1", "The name of the member, unique in the cluster.");
    static final Setting<Address> MEMBER_RAFT = setting(
            "members[].raft", address(), "127.0.0.1:9080", "The member's peer address; write IPv6 as \"[::1]:9080\".");
    static final Setting<Address> MEMBER_HTTP =
            setting("members[].http", address(), "127.0.0.1:8080", "The member's advertised address for clients.");
    static final Setting<Boolean> MEMBER_OBSERVER = setting(
            "members[].observer",
            yesOrNo(),
            "false",
            "Whether the member is to be an observer, which never votes. It is added after the voters have formed the cluster.");

    static final Setting<FormingPolicy> FORM = setting(
            "cluster.form",
            FormingPolicy.type(),
            "auto",
            "Whether empty nodes form a new cluster. With auto they do on loopback, and elsewhere wait for trivet init.");
    static final Setting<Boolean> REJOIN = setting(
            "cluster.rejoin",
            yesOrNo(),
            "false",
            "Whether a member with an empty data directory rejoins by itself while a quorum runs. The leader needs it too.");
    static final Setting<Integer> MAX_REJOINS = setting(
            "cluster.max_rejoins_per_day",
            integer(1, 1000),
            "5",
            "How often a leader lets one member rejoin within 24 hours. A member that needs more has no persistent disk.");

    static final Setting<Address> HTTP_LISTEN = setting(
            "http.listen",
            listenAddress(),
            "127.0.0.1:8080",
            "The listen address for clients, 0.0.0.0 for all interfaces; by default this node's http address in members.");
    static final Setting<Optional<Address>> PROBE_LISTEN = setting(
            "http.probe_listen",
            orNone(listenAddress()),
            "none",
            "An extra listen address for /livez, /readyz, /health and /metrics, without TLS or tokens.");
    static final Setting<Integer> IO_THREADS = setting(
            "http.io_threads",
            orAuto(integer(1, 64), () -> Math.max(1, Math.min(8, CORES / 2))),
            "auto",
            "Threads for socket I/O, and for store reads while the disk is fast; auto is half the CPU cores, 1 to 8.");
    static final Setting<Integer> WORKER_THREADS = setting(
            "http.worker_threads",
            orAuto(integer(1, 1024), () -> Math.min(1024, Math.max(4, CORES * 2))),
            "auto",
            "Threads for reads from a slow disk and for cluster requests; auto is twice the CPU cores, at least 4.");
    static final Setting<Duration> REQUEST_HEADER_TIMEOUT = setting(
            "http.request_header_timeout",
            duration("100ms", "10m"),
            "10s",
            "How long a client may take to send the headers of a request.");
    static final Setting<Duration> REQUEST_BODY_TIMEOUT = setting(
            "http.request_body_timeout",
            duration("100ms", "10m"),
            "30s",
            "How long a connection may make no progress while the body of a request is unfinished.");
    static final Setting<Duration> IDLE_TIMEOUT = setting(
            "http.idle_timeout",
            duration("100ms", "24h"),
            "75s",
            "The keep-alive timeout of idle connections; longer than the 60s for which load balancers reuse one.");
    static final Setting<Duration> SLOW_REQUEST = setting(
            "http.slow_request",
            duration("0ms", "24h"),
            "1s",
            "Slower requests are logged, with what they waited for; 0 disables this.");
    static final Setting<Integer> MAX_CONNECTIONS = setting(
            "http.max_connections",
            integer(1, 1_000_000),
            "12000",
            "The maximum number of client connections; reduced if the open file limit is too low.");
    static final Setting<List<String>> ALLOWED_ORIGINS = setting(
            "http.allowed_origins",
            origins(),
            "[]",
            "Other origins that may call this node from a browser (CORS); all others are rejected.");
    static final Setting<List<String>> ALLOWED_HOSTS = setting(
            "http.allowed_hosts",
            hosts(),
            "[]",
            "Public names that clients may use for this node while it has neither tokens nor TLS; \"*\" allows all.");
    static final Setting<Path> HTTP_CERTIFICATE = setting(
            "http.tls.certificate",
            file(),
            "none",
            "The server certificate for clients, in PEM, with its intermediate certificates; enables TLS.");
    static final Setting<Path> HTTP_KEY =
            setting("http.tls.key", file(), "none", "The unencrypted private key of that certificate.");
    static final Setting<Path> CLIENT_CA = setting(
            "http.tls.client_ca",
            file(),
            "none",
            "If set, every client needs a certificate from this CA (mutual TLS).");
    static final Setting<Boolean> HTTP_TLS_OPTIONAL = setting(
            "http.tls.optional",
            yesOrNo(),
            "false",
            "Whether clients may also connect in plaintext, while a cluster migrates to TLS.");

    static final Setting<Address> RAFT_LISTEN = setting(
            "raft.listen",
            listenAddress(),
            "127.0.0.1:9080",
            "The listen address for peers, 0.0.0.0 for all interfaces; by default this node's raft address in members.");
    static final Setting<Duration> ELECTION_TIMEOUT = setting(
            "raft.election_timeout",
            duration("100ms", "60s"),
            "1s",
            "How long a member waits without a message from the leader before it starts an election.");
    static final Setting<Duration> SNAPSHOT_INTERVAL = setting(
            "raft.snapshot_interval",
            duration("1s", "24h"),
            "10m",
            "How often a node takes a snapshot and compacts its log.");
    static final Setting<Integer> SNAPSHOT_LOG_ENTRIES = setting(
            "raft.snapshot_log_entries",
            integer(1, 1_000_000_000),
            "1000000",
            "This many log entries, or writes in them, trigger an early snapshot; ten times as many while a member catches up.");
    static final Setting<Long> SNAPSHOT_LOG_SIZE = setting(
            "raft.snapshot_log_size",
            size("1MiB", "1024GiB"),
            "128MiB",
            "This much log triggers an early snapshot; ten times as much while a member catches up.");
    static final Setting<Duration> READ_ROUND_TIMEOUT = setting(
            "raft.read_round_timeout",
            duration("10ms", "60s"),
            "1s",
            "How long a round that confirms leadership for linearizable reads may make no progress.");
    static final Setting<Duration> FRESHNESS_PROBE_INTERVAL = setting(
            "raft.freshness_probe_interval",
            duration("10ms", "60s"),
            "1s",
            "How often a node measures its lag behind the leader, which bounds the age of stale reads.");
    static final Setting<Duration> TRANSFER_TIMEOUT = setting(
            "raft.transfer_timeout",
            duration("100ms", "5s"),
            "3s",
            "How long a leader waits for the leadership transfer when it shuts down.");
    static final Setting<Long> LAG_WARNING = setting(
            "raft.lag_warning",
            count(1, 1_000_000_000),
            "10000",
            "How many log entries a follower lags behind before the leader logs a warning.");
    static final Setting<Boolean> HOLD_LEVEL = setting(
            "raft.hold_level",
            yesOrNo(),
            "false",
            "Whether this node holds the cluster at its current level, so that a downgrade remains possible.");
    static final Setting<Integer> LEADER_PRIORITY = setting(
            "raft.leader_priority",
            integer(0, 100),
            String.valueOf(NodeConfig.Raft.DEFAULT_LEADER_PRIORITY),
            "A leader hands over to a healthy voter with a higher priority. Any voter may win an election.");
    static final Setting<Path> RAFT_CERTIFICATE = setting(
            "raft.tls.certificate",
            file(),
            "none",
            "The peer certificate, used as both server and client certificate; enables TLS.");
    static final Setting<Path> RAFT_KEY =
            setting("raft.tls.key", file(), "none", "The unencrypted private key of that certificate.");
    static final Setting<Path> RAFT_CA = setting(
            "raft.tls.ca",
            file(),
            "none",
            "The members' CA; any certificate from it that allows serverAuth and has an allowed name is a member's.");
    static final Setting<List<String>> RAFT_ALLOWED_NAMES = setting(
            "raft.tls.allowed_names",
            certificateNames(),
            "[]",
            "A member's certificate needs one of these as its CN or a DNS name; if empty, a member's ID or Raft host.");
    static final Setting<Boolean> RAFT_TLS_OPTIONAL = setting(
            "raft.tls.optional",
            yesOrNo(),
            "false",
            "Whether members may also connect in plaintext, while a cluster migrates to TLS.");

    static final Setting<Secret> ROOT_TOKEN = setting(
            "auth.root_token",
            secret(),
            "none",
            "A token with full access. It enables authentication: without it, every client has full access.");
    static final Setting<Path> ROOT_TOKEN_FILE = setting(
            "auth.root_token_file", file(), "none", "A file with the root token, which is reloaded when it changes.");
    static final Setting<Boolean> CLIENT_CERTIFICATES = setting(
            "auth.client_certificates",
            yesOrNo(),
            "false",
            "Whether a client without a token is authenticated as the user or token in its certificate's common name (CN).");
    static final Setting<Boolean> OPEN_METRICS =
            setting("auth.open_metrics", yesOrNo(), "true", "Whether /metrics can be read without a token.");
    static final Setting<Duration> AUTH_MAX_STALE = setting(
            "auth.max_stale",
            duration("1s", "720h"),
            "30s",
            "How long a node without a leader serves stale reads to tokens and users, which may have been revoked.");

    static final Setting<Integer> MAX_KEY = setting(
            "limits.max_key",
            smallSize("1B", (NodeConfig.Limits.HIGHEST_KEY_BYTES >> 10) + "KiB"),
            "32KiB",
            "The maximum size of a key.");
    static final Setting<Integer> MAX_VALUE =
            setting("limits.max_value", smallSize("1B", "16MiB"), "1536KiB", "The maximum size of a value.");
    static final Setting<Integer> MAX_CONTENT_TYPE = setting(
            "limits.max_content_type", smallSize("1B", "4096B"), "255", "The maximum length of a content type.");
    static final Setting<Duration> DEFAULT_TIMEOUT = setting(
            "limits.default_timeout",
            duration("1ms", "60s"),
            "5s",
            "The timeout of a request that specifies none, without its time in a queue; at most limits.max_timeout.");
    static final Setting<Duration> MAX_TIMEOUT = setting(
            "limits.max_timeout",
            duration("1ms", "60s"),
            "60s",
            "The maximum timeout that a request may specify, and how long one without may wait in a queue.");
    static final Setting<Integer> MAX_INFLIGHT_WRITES = setting(
            "limits.max_inflight_writes",
            integer(1, 1_000_000),
            "4096",
            "The maximum number of writes in flight; more are rejected as overload.");
    static final Setting<Integer> MAX_INFLIGHT_READS = setting(
            "limits.max_inflight_reads",
            integer(1, 1_000_000),
            "16384",
            "The maximum number of reads in flight; more are rejected as overload.");
    static final Setting<Integer> MAX_WAITS = setting(
            "limits.max_waits",
            integer(1, 1_000_000),
            "10000",
            "The maximum number of long-polling reads, and of waiting lock requests; more are rejected as overload.");
    static final Setting<Integer> MAX_WATCHES = setting(
            "limits.max_watches",
            integer(1, 1_000_000),
            "50000",
            "The maximum number of open watches; more are rejected as overload.");
    static final Setting<Integer> MAX_PAGE = setting(
            "limits.max_page", integer(1, 10_000), "1000", "The maximum number of entries in a page of a list.");
    static final Setting<Integer> MAX_LISTS = setting(
            "limits.max_lists",
            integer(1, 1000),
            "2",
            "How many long lists are read from the store concurrently, on one thread each; the others take turns.");
    static final Setting<Integer> MAX_OPERATIONS = setting(
            "limits.max_operations",
            integer(1, 100_000),
            "1000",
            "The maximum number of comparisons in a transaction, and of operations in each of its lists.");
    static final Setting<Integer> MAX_TRANSACTION = setting(
            "limits.max_transaction", smallSize("1KiB", "8MiB"), "8MiB", "The maximum size of a transaction request.");
    static final Setting<Long> MAX_INFLIGHT_BYTES = setting(
            "limits.max_inflight_bytes",
            size("1KiB", "1024GiB"),
            "64MiB",
            "Memory for requests, as far as the heap allows; must fit the largest value, as JSON. Unread responses get as much.");
    static final Setting<Integer> MAX_FORWARDS = setting(
            "limits.max_forwards",
            integer(1, 1_000_000),
            "4096",
            "How many forwarded writes may wait for a connection to the leader; more are rejected as overload.");
    static final Setting<Integer> RATE = setting(
            "limits.rate",
            integer(0, 1_000_000),
            "0",
            "The rate limit for each client, in requests per second; 0 is unlimited.");
    static final Setting<Long> MAX_STORE = setting(
            "limits.max_store",
            size("1MiB", "1024GiB"),
            "1024GiB",
            "The maximum size of the store. History gives way first; then writes are rejected but deletes still work.");
    static final Setting<Long> MIN_FREE_DISK = setting(
            "limits.min_free_disk",
            size("0", "1024GiB"),
            "1GiB",
            "The minimum free disk space. History gives way first; then writes are rejected but deletes still work.");

    static final Setting<Long> REVISIONS = setting(
            "retention.revisions",
            count(1, 1_000_000_000_000L),
            "100000",
            "How many of the newest revisions stay readable; older ones are compacted.");
    static final Setting<Duration> MIN_AGE = setting(
            "retention.min_age",
            duration("0ms", "3660d"),
            "5m",
            "The minimum time before a revision is compacted, unless a member needs its space.");
    static final Setting<Duration> RETENTION_INTERVAL = setting(
            "retention.interval",
            duration("10ms", "1h"),
            "1s",
            "How often the leader checks whether compaction is due.");

    static final Setting<Long> BLOCK_CACHE = setting(
            "storage.block_cache", size("1MiB", "1024GiB"), "48MiB", "Memory for caching blocks read from disk.");
    static final Setting<Long> ROW_CACHE = setting(
            "storage.row_cache",
            size("1MiB", "1GiB"),
            "48MiB",
            "Memory for caching current records of up to about 300 bytes, including the key.");
    static final Setting<Long> VALUE_CACHE = setting(
            "storage.value_cache",
            size("1MiB", "64GiB"),
            "64MiB",
            "Memory for caching values of 1 KiB or more. Capped at a sixth of the direct memory that row_cache leaves.");
    static final Setting<Long> WRITE_BUFFER =
            setting("storage.write_buffer", size("1MiB", "1GiB"), "32MiB", "Memory for data not yet written to disk.");

    static final Setting<Boolean> REPAIR = setting(
            "storage.repair", yesOrNo(), "true", "Whether a node with corrupt data repairs itself at its next start.");
    static final Setting<Integer> MAX_REPAIRS = setting(
            "storage.max_repairs_per_day",
            integer(1, 1000),
            "2",
            "A node that needs more repairs within 24 hours stays down, as its disk is bad.");

    static final Setting<Path> AUDIT_FILE = setting(
            "audit.file",
            file(),
            "none",
            "The audit log of writes, rejected requests and operator actions; must be in an existing directory outside data_dir.");
    static final Setting<Boolean> AUDIT_REQUIRED = setting(
            "audit.required",
            yesOrNo(),
            "false",
            "Whether requests fail if they cannot be audited; otherwise a full disk only loses audit lines.");
    static final Setting<Boolean> AUDIT_READS =
            setting("audit.reads", yesOrNo(), "false", "Whether data reads are audited too.");
    static final Setting<Long> AUDIT_MAX_SIZE = setting(
            "audit.max_size",
            size("1KiB", "1024GiB"),
            "100MiB",
            "The size at which the file is rotated; the old one gets the suffix .1.");
    static final Setting<Integer> AUDIT_MAX_FILES =
            setting("audit.max_files", integer(2, 10_000), "10", "How many files are kept, including the current one.");

    private Settings() {}

    /** The table, in the order of {@code conf/reference.yaml}. */
    public static List<Setting<?>> all() {
        return List.copyOf(TABLE.values());
    }

    /** The setting at a path of a file, such as {@code members[2].raft}; null when there is none. */
    static @Nullable Setting<?> find(String path) {
        Setting<?> setting = path.contains("[]") ? null : TABLE.get(generic(path));
        return setting == null ? null : setting.withPath(path);
    }

    /** The settings of the member with that index. */
    static List<Setting<?>> ofMember(int index) {
        return List.of(MEMBER_ID.at(index), MEMBER_RAFT.at(index), MEMBER_HTTP.at(index), MEMBER_OBSERVER.at(index));
    }

    static boolean isOfMember(String path) {
        return path.startsWith("members[");
    }

    /** Whether this path contains settings, as {@code raft} and {@code members[0]} do. */
    static boolean isSection(String path) {
        String section = generic(path);
        return all().stream().anyMatch(setting -> setting.section().equals(section));
    }

    /** The path as in the table, without the index of the member. */
    static String generic(String path) {
        return INDEX.matcher(path).replaceFirst("[]");
    }

    private static <T> Setting<T> setting(String path, ValueType<T> type, String defaultValue, String sentence) {
        Setting<T> setting = new Setting<>(path, type, defaultValue, sentence);
        TABLE.put(path, setting);
        return setting;
    }

    /**
     * A member from a request, checked with the rules for the configuration file.
     *
     * @throws IllegalArgumentException when one of the texts is not allowed; the message says which and why
     */
    public static NodeConfig.Member member(String id, String raft, String http) {
        NodeConfig.Member member =
                new NodeConfig.Member(checked(MEMBER_ID, id), checked(MEMBER_RAFT, raft), checked(MEMBER_HTTP, http));
        if (member.raft().equals(member.http())) {
            throw new IllegalArgumentException("raft and http must be two addresses, but both are '" + raft + "'");
        }
        return member;
    }

    /** @throws IllegalArgumentException as {@link #member} */
    public static NodeConfig.Address memberHttp(String http) {
        return checked(MEMBER_HTTP, http);
    }

    private static <T> T checked(Setting<T> setting, String text) {
        T value = setting.type().parse(text);
        if (value == null) {
            throw new IllegalArgumentException(
                    setting.name() + " " + setting.type().refusal(text));
        }
        return value;
    }
}
