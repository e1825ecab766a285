package io.trivet.server.config;

import static io.trivet.server.config.ValueType.address;
import static io.trivet.server.config.ValueType.count;
import static io.trivet.server.config.ValueType.duration;
import static io.trivet.server.config.ValueType.file;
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
    /** With more, another voter makes writes slower rather than safer. */
    public static final int MAX_MEMBERS = 9;

    /** The leader sends the log to each of them. */
    public static final int MAX_OBSERVERS = 30;

    private static final Map<String, Setting<?>> TABLE = new LinkedHashMap<>();
    private static final Pattern INDEX = Pattern.compile("\\[(?:0|[1-9][0-9]{0,3})]");
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    static final Setting<String> NODE_ID = setting(
            "node_id", name(32), "node1", "Which of the members this node is; required where members are listed.");
    static final Setting<Path> DATA_DIR = setting(
            "data_dir",
            path(),
            "./data",
            "Holds everything of this node; a relative path starts at the working directory of the process.");
    static final Setting<String> CLUSTER_ID = setting(
            "cluster_id",
            name(64),
            "trivet",
            "The same on all members and in no other cluster, so that two never mix.");

    static final Setting<String> MEMBER_ID =
            setting("members[].id", name(32), "node1", "The name of the member, unique in the cluster.");
    static final Setting<Address> MEMBER_RAFT = setting(
            "members[].raft",
            address(),
            "127.0.0.1:9080",
            "Where the member listens to the others: a trusted network, or raft.tls; write IPv6 as \"[::1]:9080\".");
    static final Setting<Address> MEMBER_HTTP =
            setting("members[].http", address(), "127.0.0.1:8080", "Where clients reach the member.");

    static final Setting<Address> HTTP_LISTEN = setting(
            "http.listen",
            listenAddress(),
            "127.0.0.1:8080",
            "What to listen on for clients, 0.0.0.0 for all; without it, the http address of this node in members.");
    static final Setting<Optional<Address>> PROBE_LISTEN = setting(
            "http.probe_listen",
            orNone(listenAddress()),
            "none",
            "Where to serve /livez, /readyz, /health and /metrics too, without TLS and without a token.");
    static final Setting<Integer> IO_THREADS = setting(
            "http.io_threads",
            orAuto(integer(1, 64), () -> Math.max(1, Math.min(8, CORES / 2))),
            "auto",
            "Threads that read and write sockets, and the store while its disk is quick; auto is half the cores, 1 to 8.");
    static final Setting<Integer> WORKER_THREADS = setting(
            "http.worker_threads",
            orAuto(integer(1, 1024), () -> Math.min(1024, Math.max(4, CORES * 2))),
            "auto",
            "Threads that read the store from a slow disk, or answer about the cluster; auto is twice the cores, at least 4.");
    static final Setting<Duration> REQUEST_HEADER_TIMEOUT = setting(
            "http.request_header_timeout",
            duration("100ms", "10m"),
            "10s",
            "How long a client may take to send the headers of a request.");
    static final Setting<Duration> REQUEST_BODY_TIMEOUT = setting(
            "http.request_body_timeout",
            duration("100ms", "10m"),
            "30s",
            "How long a client may take to send the body of a request.");
    static final Setting<Duration> IDLE_TIMEOUT = setting(
            "http.idle_timeout",
            duration("100ms", "24h"),
            "75s",
            "How long a connection stays open between requests; more than the 60s for which load balancers reuse one.");
    static final Setting<Duration> SLOW_REQUEST = setting(
            "http.slow_request",
            duration("0ms", "24h"),
            "1s",
            "Requests that take longer are logged, with what they waited for; 0 turns that off.");
    static final Setting<Integer> MAX_CONNECTIONS = setting(
            "http.max_connections",
            integer(1, 1_000_000),
            "12000",
            "How many connections of clients are open at most; fewer if the limit of open files is too low for them.");
    static final Setting<List<String>> ALLOWED_ORIGINS = setting(
            "http.allowed_origins",
            origins(),
            "[]",
            "Sites whose pages may call this node from a browser, besides its own; those of all others are refused.");
    static final Setting<Path> HTTP_CERTIFICATE = setting(
            "http.tls.certificate",
            file(),
            "none",
            "The certificate that clients see, in PEM, with those between it and its CA; it turns TLS on.");
    static final Setting<Path> HTTP_KEY =
            setting("http.tls.key", file(), "none", "The private key of that certificate, not encrypted.");
    static final Setting<Path> CLIENT_CA =
            setting("http.tls.client_ca", file(), "none", "The CA whose certificate every client has to have, if any.");
    static final Setting<Boolean> HTTP_TLS_OPTIONAL = setting(
            "http.tls.optional",
            yesOrNo(),
            "false",
            "Whether clients may connect without TLS too, while a cluster changes over.");

    static final Setting<Address> RAFT_LISTEN = setting(
            "raft.listen",
            listenAddress(),
            "127.0.0.1:9080",
            "What to listen on for other members, 0.0.0.0 for all; without it, the raft address of this node in members.");
    static final Setting<Duration> ELECTION_TIMEOUT = setting(
            "raft.election_timeout",
            duration("100ms", "60s"),
            "1s",
            "How long a member hears nothing from a leader before it asks for an election.");
    static final Setting<Duration> SNAPSHOT_INTERVAL = setting(
            "raft.snapshot_interval",
            duration("1s", "24h"),
            "10m",
            "How often a node takes a snapshot, behind which the log is cut.");
    static final Setting<Integer> SNAPSHOT_LOG_ENTRIES = setting(
            "raft.snapshot_log_entries",
            integer(1, 1_000_000_000),
            "1000000",
            "After how many entries, or writes in them, it is taken early; ten times as many while a member catches up.");
    static final Setting<Long> SNAPSHOT_LOG_SIZE = setting(
            "raft.snapshot_log_size",
            size("1MiB", "1024GiB"),
            "128MiB",
            "After how much of the log it is taken early; ten times as much while a member catches up.");
    static final Setting<Duration> READ_ROUND_TIMEOUT = setting(
            "raft.read_round_timeout",
            duration("10ms", "60s"),
            "1s",
            "How long a round that confirms the leader for waiting reads may take before it is given up.");
    static final Setting<Duration> FRESHNESS_PROBE_INTERVAL = setting(
            "raft.freshness_probe_interval",
            duration("10ms", "60s"),
            "1s",
            "How often a node checks how far behind the leader it is, which bounds the age of stale reads.");
    static final Setting<Duration> TRANSFER_TIMEOUT = setting(
            "raft.transfer_timeout",
            duration("100ms", "5s"),
            "3s",
            "How long a leader that stops waits for another member to take over.");
    static final Setting<Long> LAG_WARNING = setting(
            "raft.lag_warning",
            count(1, 1_000_000_000),
            "10000",
            "How many log entries a follower lags behind before the leader logs a warning.");
    static final Setting<Boolean> HOLD_LEVEL = setting(
            "raft.hold_level",
            yesOrNo(),
            "false",
            "Whether this node keeps the cluster's level as it is, so that an upgrade can be taken back.");
    static final Setting<Path> RAFT_CERTIFICATE = setting(
            "raft.tls.certificate",
            file(),
            "none",
            "The certificate that other members see, as a server's and a client's; it turns TLS on.");
    static final Setting<Path> RAFT_KEY =
            setting("raft.tls.key", file(), "none", "The private key of that certificate, not encrypted.");
    static final Setting<Path> RAFT_CA = setting(
            "raft.tls.ca",
            file(),
            "none",
            "The cluster's own CA: each owner of a certificate of it counts as a member.");
    static final Setting<Boolean> RAFT_TLS_OPTIONAL = setting(
            "raft.tls.optional",
            yesOrNo(),
            "false",
            "Whether members may connect without TLS too, while a cluster changes over.");

    static final Setting<Secret> ROOT_TOKEN = setting(
            "auth.root_token",
            secret(),
            "none",
            "A token that allows everything. It turns tokens on: without one, every client may do everything.");
    static final Setting<Path> ROOT_TOKEN_FILE = setting(
            "auth.root_token_file",
            file(),
            "none",
            "The same in a file of its own, which is read again when it changes.");
    static final Setting<Boolean> CLIENT_CERTIFICATES = setting(
            "auth.client_certificates",
            yesOrNo(),
            "false",
            "Whether a client without a token is the user or the token that its certificate has as its common name.");
    static final Setting<Boolean> OPEN_METRICS =
            setting("auth.open_metrics", yesOrNo(), "true", "Whether /metrics can be read without a token.");

    static final Setting<Integer> MAX_KEY =
            setting("limits.max_key", smallSize("1B", "4096B"), "4096", "The longest key.");
    static final Setting<Integer> MAX_VALUE =
            setting("limits.max_value", smallSize("1B", "16MiB"), "1536KiB", "The longest value.");
    static final Setting<Integer> MAX_CONTENT_TYPE =
            setting("limits.max_content_type", smallSize("1B", "4096B"), "255", "The longest content type of a value.");
    static final Setting<Duration> DEFAULT_TIMEOUT = setting(
            "limits.default_timeout",
            duration("1ms", "60s"),
            "5s",
            "How long a request waits for its outcome when it does not say; at most limits.max_timeout.");
    static final Setting<Duration> MAX_TIMEOUT = setting(
            "limits.max_timeout", duration("1ms", "60s"), "60s", "The longest timeout that a request may ask for.");
    static final Setting<Integer> MAX_INFLIGHT_WRITES = setting(
            "limits.max_inflight_writes",
            integer(1, 1_000_000),
            "4096",
            "How many writes may wait for their outcome; more are refused as overload.");
    static final Setting<Integer> MAX_INFLIGHT_READS = setting(
            "limits.max_inflight_reads",
            integer(1, 1_000_000),
            "16384",
            "How many reads may wait for their answer; more are refused as overload.");
    static final Setting<Integer> MAX_WAITS = setting(
            "limits.max_waits",
            integer(1, 1_000_000),
            "10000",
            "How many reads may wait for a change, and how many requests for a lock; more are refused as overload.");
    static final Setting<Integer> MAX_WATCHES = setting(
            "limits.max_watches",
            integer(1, 1_000_000),
            "50000",
            "How many watches may be open; more are refused as overload. See docs/disk-and-memory.md for their other limits.");
    static final Setting<Integer> MAX_PAGE = setting(
            "limits.max_page", integer(1, 10_000), "1000", "How many entries a page of a list may be asked for.");
    static final Setting<Integer> MAX_LISTS = setting(
            "limits.max_lists",
            integer(1, 1000),
            "2",
            "How many long lists are read from the store at the same time, a thread each; the others take turns.");
    static final Setting<Integer> MAX_OPERATIONS = setting(
            "limits.max_operations",
            integer(1, 10_000),
            "1000",
            "How many comparisons and operations a transaction may have.");
    static final Setting<Integer> MAX_TRANSACTION = setting(
            "limits.max_transaction", smallSize("1KiB", "8MiB"), "8MiB", "The longest request with a transaction.");
    static final Setting<Long> MAX_INFLIGHT_BYTES = setting(
            "limits.max_inflight_bytes",
            size("1KiB", "1024GiB"),
            "64MiB",
            "Memory for the bodies of all requests under way; holds at least one of the longest, as JSON.");
    static final Setting<Integer> MAX_FORWARDS = setting(
            "limits.max_forwards",
            integer(1, 1_000_000),
            "4096",
            "How many writes may wait for a connection to the leader; more are refused as overload.");
    static final Setting<Integer> RATE = setting(
            "limits.rate",
            integer(0, 1_000_000),
            "0",
            "How many requests a second one client may send; 0 is for any number.");
    static final Setting<Long> MAX_STORE = setting(
            "limits.max_store",
            size("1MiB", "1024GiB"),
            "1024GiB",
            "How large the store may get; beyond that writes are refused, and deletions go on.");
    static final Setting<Long> MIN_FREE_DISK = setting(
            "limits.min_free_disk",
            size("0", "1024GiB"),
            "1GiB",
            "How much of the disk stays free at least; below that writes are refused, and deletions go on.");

    static final Setting<Long> REVISIONS = setting(
            "retention.revisions",
            count(1, 1_000_000_000_000L),
            "100000",
            "How many of the newest revisions stay readable; older ones are compacted.");
    static final Setting<Duration> MIN_AGE = setting(
            "retention.min_age",
            duration("0ms", "24h"),
            "5m",
            "How long every state stays readable at least, however many revisions that takes.");
    static final Setting<Duration> RETENTION_INTERVAL = setting(
            "retention.interval", duration("10ms", "1h"), "1s", "How often the leader looks for what to compact.");

    static final Setting<Long> BLOCK_CACHE =
            setting("storage.block_cache", size("1MiB", "1024GiB"), "48MiB", "Memory for data read from disk.");
    static final Setting<Long> ROW_CACHE = setting(
            "storage.row_cache",
            size("1MiB", "1GiB"),
            "48MiB",
            "Memory for current records of up to some 300 bytes, key included, which are then not looked up.");
    static final Setting<Long> WRITE_BUFFER =
            setting("storage.write_buffer", size("1MiB", "1GiB"), "32MiB", "Memory for data not yet written to disk.");

    static final Setting<Boolean> REPAIR = setting(
            "storage.repair",
            yesOrNo(),
            "true",
            "Whether a node whose data is damaged repairs itself at its next start.");
    static final Setting<Integer> MAX_REPAIRS = setting(
            "storage.max_repairs_per_day",
            integer(1, 1000),
            "2",
            "A node that needs more repairs within 24 hours stays down, as its disk is bad.");

    static final Setting<Path> AUDIT_FILE = setting(
            "audit.file",
            file(),
            "none",
            "Gets a line for each write, each refusal and each act of an operator; outside data_dir, in a folder that exists.");
    static final Setting<Boolean> AUDIT_REQUIRED = setting(
            "audit.required",
            yesOrNo(),
            "false",
            "Whether nothing is done that cannot be recorded; otherwise a full disk only costs lines.");
    static final Setting<Boolean> AUDIT_READS =
            setting("audit.reads", yesOrNo(), "false", "Whether reads of data have lines too.");
    static final Setting<Long> AUDIT_MAX_SIZE = setting(
            "audit.max_size",
            size("1KiB", "1024GiB"),
            "100MiB",
            "After how many bytes the file is renamed, with .1 at its end, and a new one begun.");
    static final Setting<Integer> AUDIT_MAX_FILES = setting(
            "audit.max_files", integer(2, 10_000), "10", "How many files are kept, with the one that is written.");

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
        return List.of(MEMBER_ID.at(index), MEMBER_RAFT.at(index), MEMBER_HTTP.at(index));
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

    private static <T> T checked(Setting<T> setting, String text) {
        T value = setting.type().parse(text);
        if (value == null) {
            throw new IllegalArgumentException(
                    setting.name() + " " + setting.type().refusal(text));
        }
        return value;
    }
}
