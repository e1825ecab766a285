package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Audit;
import io.trivet.server.config.NodeConfig.Auth;
import io.trivet.server.config.NodeConfig.Http;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.NodeConfig.Raft;
import io.trivet.server.config.NodeConfig.Retention;
import io.trivet.server.config.NodeConfig.Storage;
import io.trivet.server.config.NodeConfig.Tls;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Loads the configuration of a node: the defaults, then a file, then overrides. */
public final class ConfigLoader {
    private ConfigLoader() {}

    /**
     * Loads and checks a configuration. No name is resolved, and no directory is touched.
     *
     * @param file null for a cluster of one on the default addresses
     * @param overrides each {@code key=value}; the key is a path as in {@link Settings}, such as
     *     {@code raft.election_timeout} or {@code members[0].raft}. If a key is given twice, the last one counts
     * @throws ConfigException with every problem that could be found
     */
    public static NodeConfig load(@Nullable Path file, List<String> overrides) throws ConfigException {
        return build(values(file, overrides));
    }

    /**
     * The settings that differ from their defaults after {@link #load}, with their texts; without those of the members.
     */
    public static Map<Setting<?>, String> changes(@Nullable Path file, List<String> overrides) throws ConfigException {
        return values(file, overrides).changes();
    }

    /** Checks the key and the value of one override, but not how it fits the other settings. */
    public static void check(String override) throws ConfigException {
        Values values = new Values();
        Overrides.apply(List.of(override), values);
        values.problems.throwIfAny("settings");
    }

    /** Whether {@link #load} finds a list of members. Without one, the node is a cluster of its own. */
    public static boolean listsMembers(@Nullable Path file, List<String> overrides) throws ConfigException {
        return values(file, overrides).memberLines() != null;
    }

    /**
     * The endpoints at which clients reach the members in a file, such as {@code https://10.0.0.1:8001}. The file need not have a node_id.
     *
     * @throws ConfigException when the file cannot be read, or has an error
     */
    public static List<String> endpoints(Path file) throws ConfigException {
        Values values = read(file);
        List<Address> addresses = Candidate.all(values).stream()
                .map(Candidate::http)
                .filter(Objects::nonNull)
                .toList();
        if (addresses.isEmpty()) {
            values.problems.add("members", 0, "has no http address of a member");
        }
        values.problems.throwIfAny(file.toString());
        String scheme = values.require(Settings.HTTP_CERTIFICATE).equals(ValueType.NONE) ? "http://" : "https://";
        return addresses.stream().map(address -> scheme + address).toList();
    }

    /**
     * The members that a file lists, or else its node. The file need not have a node_id.
     *
     * @throws ConfigException when the file cannot be read, or has an error
     */
    public static List<Member> members(Path file) throws ConfigException {
        Values values = read(file);
        List<Candidate> members = Candidate.all(values);
        if (members.stream()
                .anyMatch(member -> member.id() == null || member.raft() == null || member.http() == null)) {
            values.problems.add("members", 0, "lists a member without id, raft or http");
        }
        values.problems.throwIfAny(file.toString());
        return members.stream().map(Candidate::checked).toList();
    }

    /**
     * The ID of the cluster whose members a file lists. The file need not have a node_id.
     *
     * @throws ConfigException when the file cannot be read, has an error, or has no consistent list of members
     */
    public static String clusterId(Path file) throws ConfigException {
        Values values = read(file);
        values.problems.throwIfAny(file.toString());
        if (values.memberLines() == null) {
            values.problems.add("members", 0, "is missing");
        }
        new ConfigRules(values).checkMembers();
        values.problems.throwIfAny(file.toString());
        return values.require(Settings.CLUSTER_ID);
    }

    /**
     * The members that a file lists, whatever else is wrong with it: it may come from a newer release, or be the reason
     * for a rollback.
     */
    public static List<Member> legibleMembers(Path file) {
        Values values = read(file);
        return values.memberLines() == null
                ? List.of()
                : Candidate.all(values).stream()
                        .filter(member -> member.id() != null && member.raft() != null && member.http() != null)
                        .map(Candidate::checked)
                        .toList();
    }

    /** The IDs of the members that a file lists as observers, whatever else is wrong with it. */
    public static Set<String> observers(Path file) {
        return observers(read(file));
    }

    private static Set<String> observers(Values values) {
        return Candidate.all(values).stream()
                .filter(Candidate::observer)
                .map(Candidate::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Values read(Path file) {
        Values values = new Values();
        new ConfigFile(file, values).read();
        return values;
    }

    private static Values values(@Nullable Path file, List<String> overrides) throws ConfigException {
        Values values = new Values();
        boolean known = file == null || new ConfigFile(file, values).read();
        Overrides.apply(overrides, values);
        if (known) {
            new ConfigRules(values).check();
        }
        values.problems.throwIfAny(file == null ? "command line" : file.toString());
        return values;
    }

    private static NodeConfig build(Values values) {
        String nodeId = values.require(Settings.NODE_ID);
        List<Member> members =
                Candidate.all(values).stream().map(Candidate::checked).toList();
        Member self = NodeConfig.member(members, nodeId);
        Http http = http(values, self);
        Raft raft = raft(values, self, members);
        return new NodeConfig(
                nodeId,
                values.require(Settings.DATA_DIR),
                values.require(Settings.CLUSTER_ID),
                values.require(Settings.TRUST_NETWORK),
                members,
                observers(values),
                new NodeConfig.Cluster(
                        forming(values, http, raft, members),
                        values.require(Settings.REJOIN),
                        values.require(Settings.MAX_REJOINS)),
                http,
                raft,
                auth(values, http),
                limits(values),
                new Retention(
                        values.require(Settings.REVISIONS),
                        values.require(Settings.MIN_AGE),
                        values.require(Settings.RETENTION_INTERVAL)),
                new Storage(
                        values.require(Settings.BLOCK_CACHE),
                        values.require(Settings.ROW_CACHE),
                        values.require(Settings.VALUE_CACHE),
                        values.require(Settings.WRITE_BUFFER),
                        values.require(Settings.REPAIR),
                        values.require(Settings.MAX_REPAIRS)),
                audit(values));
    }

    /** The members' addresses count too: behind a proxy, the nodes of a network listen on loopback. */
    private static FormingPolicy forming(Values values, Http http, Raft raft, List<Member> members) {
        FormingPolicy forming = values.require(Settings.FORM);
        boolean isOnLoopback = http.listen().isLoopback()
                && raft.listen().isLoopback()
                && members.stream()
                        .allMatch(member ->
                                member.raft().isLoopback() && member.http().isLoopback());
        return forming == FormingPolicy.ON_ORDER && isOnLoopback ? FormingPolicy.BY_THEMSELVES : forming;
    }

    private static @Nullable Audit audit(Values values) {
        Path file = values.require(Settings.AUDIT_FILE);
        return file.equals(ValueType.NONE)
                ? null
                : new Audit(
                        file,
                        values.require(Settings.AUDIT_REQUIRED),
                        values.require(Settings.AUDIT_READS),
                        values.require(Settings.AUDIT_MAX_SIZE),
                        values.require(Settings.AUDIT_MAX_FILES));
    }

    private static Http http(Values values, Member self) {
        return new Http(
                Objects.requireNonNullElse(values.given(Settings.HTTP_LISTEN), self.http()),
                values.require(Settings.PROBE_LISTEN).orElse(null),
                values.require(Settings.IO_THREADS),
                values.require(Settings.WORKER_THREADS),
                values.require(Settings.REQUEST_HEADER_TIMEOUT),
                values.require(Settings.REQUEST_BODY_TIMEOUT),
                values.require(Settings.IDLE_TIMEOUT),
                values.require(Settings.SLOW_REQUEST),
                values.require(Settings.MAX_CONNECTIONS),
                values.require(Settings.ALLOWED_ORIGINS),
                values.require(Settings.ALLOWED_HOSTS),
                tls(
                        values,
                        Settings.HTTP_CERTIFICATE,
                        Settings.HTTP_KEY,
                        Settings.CLIENT_CA,
                        Settings.HTTP_TLS_OPTIONAL,
                        List.of(),
                        List.of()));
    }

    private static Raft raft(Values values, Member self, List<Member> members) {
        Address listen = Objects.requireNonNullElse(values.given(Settings.RAFT_LISTEN), self.raft());
        List<String> allowedNames = values.require(Settings.RAFT_ALLOWED_NAMES);
        return new Raft(
                listen,
                values.require(Settings.ELECTION_TIMEOUT),
                values.require(Settings.SNAPSHOT_INTERVAL),
                values.require(Settings.SNAPSHOT_LOG_ENTRIES),
                values.require(Settings.SNAPSHOT_LOG_SIZE),
                values.require(Settings.READ_ROUND_TIMEOUT),
                values.require(Settings.FRESHNESS_PROBE_INTERVAL),
                values.require(Settings.TRANSFER_TIMEOUT),
                values.require(Settings.LAG_WARNING),
                values.require(Settings.HOLD_LEVEL),
                values.require(Settings.LEADER_PRIORITY),
                tls(
                        values,
                        Settings.RAFT_CERTIFICATE,
                        Settings.RAFT_KEY,
                        Settings.RAFT_CA,
                        Settings.RAFT_TLS_OPTIONAL,
                        allowedNames,
                        allowedNames.isEmpty() && !listen.isLoopback() ? members : List.of()));
    }

    private static @Nullable Tls tls(
            Values values,
            Setting<Path> certificate,
            Setting<Path> key,
            Setting<Path> authorities,
            Setting<Boolean> optional,
            List<String> allowedNames,
            List<Member> members) {
        if (values.require(certificate).equals(ValueType.NONE)) {
            return null;
        }
        Path trusted = values.require(authorities);
        return new Tls(
                values.require(certificate),
                values.require(key),
                trusted.equals(ValueType.NONE) ? null : trusted,
                values.require(optional),
                allowedNames,
                members);
    }

    private static Auth auth(Values values, Http http) {
        Path file = values.require(Settings.ROOT_TOKEN_FILE);
        return new Auth(
                values.require(Settings.ROOT_TOKEN),
                file.equals(ValueType.NONE) ? null : file,
                values.require(Settings.CLIENT_CERTIFICATES),
                values.require(Settings.OPEN_METRICS),
                values.require(Settings.AUTH_MAX_STALE),
                !http.listen().isLoopback());
    }

    private static Limits limits(Values values) {
        return new Limits(
                values.require(Settings.MAX_KEY),
                values.require(Settings.MAX_VALUE),
                values.require(Settings.MAX_CONTENT_TYPE),
                values.require(Settings.DEFAULT_TIMEOUT),
                values.require(Settings.MAX_TIMEOUT),
                values.require(Settings.MAX_INFLIGHT_WRITES),
                values.require(Settings.MAX_INFLIGHT_READS),
                values.require(Settings.MAX_WAITS),
                values.require(Settings.MAX_WATCHES),
                values.require(Settings.MAX_PAGE),
                values.require(Settings.MAX_LISTS),
                values.require(Settings.MAX_OPERATIONS),
                values.require(Settings.MAX_TRANSACTION),
                values.require(Settings.MAX_INFLIGHT_BYTES),
                values.require(Settings.MAX_FORWARDS),
                values.require(Settings.RATE),
                values.require(Settings.MAX_STORE),
                values.require(Settings.MIN_FREE_DISK));
    }
}
