package io.trivet.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The checked configuration of one node. {@link ConfigLoader} creates it; {@link Settings} has the meaning, the default
 * and the range of every value.
 *
 * @param nodeId the id of this node, which is one of the members
 * @param dataDir holds everything of this node; a relative path is resolved against the working directory of the
 *     process
 * @param trustsNetwork whether the node may listen unprotected beyond loopback; see {@link ExposureRules}
 * @param members the cluster's members, in the order of the file; this node is one of them
 * @param observers the IDs of those members that are to be observers
 */
public record NodeConfig(
        String nodeId,
        Path dataDir,
        String clusterId,
        boolean trustsNetwork,
        List<Member> members,
        Set<String> observers,
        Cluster cluster,
        Http http,
        Raft raft,
        Auth auth,
        Limits limits,
        Retention retention,
        Storage storage,
        @Nullable Audit audit) {

    public NodeConfig {
        members = List.copyOf(members);
        observers = Set.copyOf(observers);
    }

    /** The members that are not to be observers. They alone form a cluster, whether it is new or restored. */
    public List<Member> voters() {
        return members.stream()
                .filter(member -> !observers.contains(member.id()))
                .toList();
    }

    /** Whether this node is to be an observer. Once it is a member, the cluster decides that. */
    public boolean isObserver() {
        return observers.contains(nodeId);
    }

    /** This node's entry in the members. */
    public Member self() {
        return member(members, nodeId);
    }

    static Member member(List<Member> members, String id) {
        for (Member member : members) {
            if (member.id().equals(id)) {
                return member;
            }
        }
        throw new IllegalStateException(id + " is not among the members");
    }

    /** A member of the cluster, and where the others and the clients reach it. */
    public record Member(String id, Address raft, Address http) {}

    /**
     * A host and a TCP port.
     *
     * @param host a DNS name or an IP literal in lower case; an IPv6 literal in its canonical form, without brackets
     * @param port 1 to 65534
     */
    public record Address(String host, int port) {
        private static final Pattern LITERAL = Pattern.compile("[0-9.]+|.*:.*");
        private static final Pattern LOOPBACK = Pattern.compile("127(\\.[0-9]+){3}|::1|(.+\\.)?localhost");

        /**
         * Parses {@code host:port}, with an IPv6 host in brackets. No name is resolved.
         *
         * @throws IllegalArgumentException when the text is not such an address
         */
        public static Address parse(String text) {
            Address address = Addresses.parse(text);
            if (address == null) {
                throw new IllegalArgumentException("not an address host:port: " + text);
            }
            return address;
        }

        /** Each message looks up its member. A record's own methods are slow for that until the second compiler has them. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Address that && port == that.port && host.equals(that.host);
        }

        @Override
        public int hashCode() {
            return host.hashCode() * 31 + port;
        }

        /**
         * Whether it stands for all addresses of the machine: a node can listen on it, but no client can connect to it.
         */
        public boolean isWildcard() {
            return host.equals("0.0.0.0") || host.equals("::");
        }

        /** Whether its text says that only this machine can reach it. RFC 6761 reserves the names. */
        public boolean isLoopback() {
            return LOOPBACK.matcher(host).matches();
        }

        /** Whether its host is an IP address, and not a name. */
        public boolean isLiteral() {
            return isLiteral(host);
        }

        public static boolean isLiteral(String host) {
            return LITERAL.matcher(host).matches();
        }

        /** The text that {@link #parse} reads. */
        @Override
        public String toString() {
            return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
        }
    }

    /** What a node with an empty data directory may do. */
    public record Cluster(FormingPolicy forming, boolean rejoins, int maxRejoinsPerDay) {}

    /** The HTTP listener, its threads, its timeouts, and the other sites whose pages may call it. */
    public record Http(
            Address listen,
            @Nullable Address probeListen,
            int ioThreads,
            int workerThreads,
            Duration requestHeaderTimeout,
            Duration requestBodyTimeout,
            Duration idleTimeout,
            Duration slowRequest,
            int maxConnections,
            List<String> allowedOrigins,
            List<String> allowedHosts,
            @Nullable Tls tls) {}

    /**
     * The listener for other members, and Raft's timing. {@code lagWarning} and {@code snapshotLogEntries} are numbers
     * of log entries.
     */
    public record Raft(
            Address listen,
            Duration electionTimeout,
            Duration snapshotInterval,
            int snapshotLogEntries,
            long snapshotLogBytes,
            Duration readRoundTimeout,
            Duration freshnessProbeInterval,
            Duration transferTimeout,
            long lagWarning,
            boolean holdLevel,
            int leaderPriority,
            @Nullable Tls tls) {
        public static final int DEFAULT_LEADER_PRIORITY = 50;

        /**
         * How old the last confirmed read may be while the node reports that it is ready. This and the next three
         * limits decide, for different purposes, whether the node is in contact with its cluster. Each includes the
         * probe's interval, because a healthy node without clients confirms no read for that long.
         */
        public Duration maxStalenessForReadiness() {
            return freshnessProbeInterval.multipliedBy(2).plus(readRoundTimeout);
        }

        /**
         * The staleness after which the node checks whether it is partitioned. By then an election would have
         * completed, and writes that wait for it are refused.
         */
        public Duration maxStalenessForServing() {
            return electionTimeout.multipliedBy(2).plus(freshnessProbeInterval);
        }

        /**
         * The staleness after which a watch of etcd's API is closed if it requires a leader. As in etcd, it is longer
         * than an election takes.
         */
        public Duration maxStalenessForEtcdWatches() {
            return electionTimeout.multipliedBy(3).plus(freshnessProbeInterval);
        }

        /** The staleness after which a watch of Trivet's own API is closed. */
        public Duration maxStalenessForWatches() {
            return Duration.ofSeconds(10).plus(freshnessProbeInterval);
        }
    }

    /**
     * The PEM files for a listener that speaks TLS.
     *
     * @param authorities the CAs that must have issued the peers' certificates; null when peers need none
     * @param isOptional whether peers may connect without TLS too
     * @param allowedNames a member's certificate must have one of these names; empty when the operator has listed none
     * @param members those of the configuration, if a certificate must name a member's ID or Raft host; otherwise empty
     */
    public record Tls(
            Path certificate,
            Path key,
            @Nullable Path authorities,
            boolean isOptional,
            List<String> allowedNames,
            List<Member> members) {
        public Tls {
            allowedNames = List.copyOf(allowedNames);
            members = List.copyOf(members);
        }
    }

    /**
     * The node's access control. Without a root token, every client has full access.
     *
     * @param rootTokenFile null for none
     * @param clientCertificates whether the common name of a certificate counts as a token
     * @param openMetrics whether metrics need no token
     * @param maxStale how long stored tokens may read after the cluster has last confirmed them
     * @param isOnNetwork whether clients can connect from beyond loopback
     */
    public record Auth(
            Secret rootToken,
            @Nullable Path rootTokenFile,
            boolean clientCertificates,
            boolean openMetrics,
            Duration maxStale,
            boolean isOnNetwork) {
        public boolean isOn() {
            return !rootToken.text().isEmpty() || rootTokenFile != null;
        }
    }

    /** A token that must not be printed by accident. */
    public record Secret(String text) {
        /**
         * The syntax of a token, as the end of a sentence: whatever an {@code Authorization} header can carry (RFC
         * 6750).
         */
        public static final String FORM = "1 to 1000 characters of A-Z a-z 0-9 - . _ ~ + / =";

        private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]{1,1000}");

        /** Whether a text has that form, and is no placeholder such as {@code null}. */
        public static boolean isToken(String text) {
            return TOKEN.matcher(text).matches() && !PlaceholderSecrets.isPlaceholder(text);
        }

        @Override
        public String toString() {
            return "hidden";
        }
    }

    /** The limits beyond which the node refuses requests. */
    public record Limits(
            int maxKeyBytes,
            int maxValueBytes,
            int maxContentTypeBytes,
            Duration defaultTimeout,
            Duration maxTimeout,
            int maxInflightWrites,
            int maxInflightReads,
            int maxWaits,
            int maxWatches,
            int maxPageEntries,
            int maxLists,
            int maxOperations,
            int maxTransactionBytes,
            long maxInflightBytes,
            int maxForwards,
            int rate,
            long maxStoreBytes,
            long minFreeDiskBytes) {
        /** No configuration allows a longer key. */
        public static final int HIGHEST_KEY_BYTES = 128 << 10;
    }

    /**
     * How much history stays readable.
     *
     * @param revisions how many of the newest revisions are kept
     * @param minAge the minimum time for which every revision is kept
     * @param interval how often to check for revisions to compact
     */
    public record Retention(long revisions, Duration minAge, Duration interval) {}

    /** The memory that the data may use outside the heap, and whether corrupt data is repaired. */
    public record Storage(
            long blockCacheBytes,
            long rowCacheBytes,
            long valueCacheBytes,
            long writeBufferBytes,
            boolean repairs,
            int maxRepairsPerDay) {}

    /**
     * The audit log.
     *
     * @param isRequired whether requests fail if they cannot be recorded
     * @param hasReads whether reads are recorded too
     * @param maxBytes the size at which the file is rotated
     * @param maxFiles how many files are kept
     */
    public record Audit(Path file, boolean isRequired, boolean hasReads, long maxBytes, int maxFiles) {}
}
