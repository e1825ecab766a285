package io.trivet.server.config;

import static io.trivet.server.config.Settings.AUDIT_FILE;
import static io.trivet.server.config.Settings.AUDIT_MAX_FILES;
import static io.trivet.server.config.Settings.AUDIT_MAX_SIZE;
import static io.trivet.server.config.Settings.AUDIT_READS;
import static io.trivet.server.config.Settings.AUDIT_REQUIRED;
import static io.trivet.server.config.Settings.CLIENT_CA;
import static io.trivet.server.config.Settings.CLIENT_CERTIFICATES;
import static io.trivet.server.config.Settings.DATA_DIR;
import static io.trivet.server.config.Settings.DEFAULT_TIMEOUT;
import static io.trivet.server.config.Settings.HTTP_CERTIFICATE;
import static io.trivet.server.config.Settings.HTTP_KEY;
import static io.trivet.server.config.Settings.HTTP_LISTEN;
import static io.trivet.server.config.Settings.HTTP_TLS_OPTIONAL;
import static io.trivet.server.config.Settings.MAX_INFLIGHT_BYTES;
import static io.trivet.server.config.Settings.MAX_TIMEOUT;
import static io.trivet.server.config.Settings.MAX_VALUE;
import static io.trivet.server.config.Settings.MEMBER_HTTP;
import static io.trivet.server.config.Settings.MEMBER_ID;
import static io.trivet.server.config.Settings.MEMBER_RAFT;
import static io.trivet.server.config.Settings.NODE_ID;
import static io.trivet.server.config.Settings.RAFT_ALLOWED_NAMES;
import static io.trivet.server.config.Settings.RAFT_CA;
import static io.trivet.server.config.Settings.RAFT_CERTIFICATE;
import static io.trivet.server.config.Settings.RAFT_KEY;
import static io.trivet.server.config.Settings.RAFT_LISTEN;
import static io.trivet.server.config.Settings.RAFT_TLS_OPTIONAL;

import io.trivet.server.config.NodeConfig.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules that concern more than one value. Values that were refused are skipped, as they are reported
 * already.
 */
final class ConfigRules {
    /** JSON may need six bytes for one ({@code \u0000}), and this many for the rest of the request. */
    private static final long JSON_FACTOR = 6;

    private static final long JSON_REST = 4096;

    private final Values values;
    private final ConfigErrors problems;
    private final List<Candidate> members;

    ConfigRules(Values values) {
        this.values = values;
        this.problems = values.problems;
        this.members = Candidate.all(values);
    }

    void checkMembers() {
        checkMembersExist();
        checkIds();
        checkAddresses();
    }

    void check() {
        checkMembers();
        checkSelf();
        checkTimeouts();
        checkMemory();
        checkAudit();
        checkClientCertificates();
        checkNeeded(List.of(HTTP_CERTIFICATE, HTTP_KEY), CLIENT_CA, HTTP_TLS_OPTIONAL);
        checkNeeded(List.of(RAFT_CERTIFICATE, RAFT_KEY, RAFT_CA), RAFT_ALLOWED_NAMES, RAFT_TLS_OPTIONAL);
    }

    /** Checks that a feature, such as TLS, has all its required settings if any of its settings is changed. */
    private void checkNeeded(List<Setting<?>> required, Setting<?>... others) {
        List<Setting<?>> used = Stream.concat(required.stream(), Stream.of(others))
                .filter(values::isChanged)
                .toList();
        if (!used.isEmpty()) {
            required.stream()
                    .filter(setting -> values.get(setting) != null && !values.isChanged(setting))
                    .findFirst()
                    .ifPresent(missing -> values.contradiction("needs " + missing.path() + " too", used.get(0)));
        }
    }

    private void checkMembersExist() {
        List<Integer> lines = values.memberLines();
        if (lines != null) {
            for (Candidate member : members) {
                checkComplete(member, lines.get(member.index()));
            }
        }
        values.refuseMembersFrom(members.size());
    }

    private void checkComplete(Candidate member, int line) {
        int index = member.index();
        for (Setting<?> setting : List.of(MEMBER_ID.at(index), MEMBER_RAFT.at(index), MEMBER_HTTP.at(index))) {
            if (!values.isSet(setting)) {
                problems.add(setting.path(), line, "is missing; every member has id, raft and http");
            }
        }
    }

    private void checkIds() {
        Map<String, Candidate> owners = new HashMap<>();
        for (Candidate member : members) {
            Candidate other = member.id() == null ? null : owners.putIfAbsent(member.id(), member);
            if (other != null) {
                values.contradiction(
                        member.id() + " is also the id of members[" + other.index() + "]",
                        MEMBER_ID.at(member.index()));
            }
        }
    }

    private void checkAddresses() {
        Map<Address, String> owners = new HashMap<>();
        for (Candidate member : members) {
            checkAddress(owners, member.raft(), "raft address of " + member.name(), MEMBER_RAFT.at(member.index()));
            checkAddress(owners, member.http(), "http address of " + member.name(), MEMBER_HTTP.at(member.index()));
        }
    }

    private void checkAddress(Map<Address, String> owners, @Nullable Address address, String owner, Setting<?> where) {
        String other = address == null ? null : owners.putIfAbsent(address, owner);
        if (other != null) {
            values.contradiction(address + " is also the " + other, where, HTTP_LISTEN);
        }
    }

    private void checkSelf() {
        String id = values.get(NODE_ID);
        Candidate self = members.stream()
                .filter(member -> id != null && id.equals(member.id()))
                .findFirst()
                .orElse(null);
        if (values.memberLines() != null && !values.isSet(NODE_ID)) {
            problems.add(NODE_ID.path(), 0, "is missing; it says which of the members this node is");
        } else if (self != null) {
            checkListeners(self);
        } else if (id != null && !members.isEmpty() && members.stream().allMatch(member -> member.id() != null)) {
            values.contradiction("must be one of " + ids() + ", but is " + id, NODE_ID, MEMBER_ID.at(0));
        }
    }

    private String ids() {
        return members.stream().map(Candidate::id).filter(Objects::nonNull).collect(Collectors.joining(", "));
    }

    private void checkListeners(Candidate self) {
        Address http = self.http();
        Address listen = values.isSet(HTTP_LISTEN) ? values.given(HTTP_LISTEN) : http;
        Address raft = values.isSet(RAFT_LISTEN) ? values.given(RAFT_LISTEN) : self.raft();
        if (listen == null || http == null) {
            return;
        }
        if (listen.port() != http.port()) {
            values.contradiction(
                    "must have port " + http.port() + " as this node's http address in members, but is " + listen,
                    HTTP_LISTEN);
        } else if (raft != null && !http.equals(self.raft()) && overlap(listen, raft)) {
            values.contradiction(
                    listen + " takes the port of this node's raft address " + raft, HTTP_LISTEN, RAFT_LISTEN);
        }
    }

    private static boolean overlap(Address one, Address other) {
        return one.port() == other.port()
                && (one.isWildcard() || other.isWildcard() || one.host().equals(other.host()));
    }

    private void checkTimeouts() {
        Duration usual = values.get(DEFAULT_TIMEOUT);
        Duration longest = values.get(MAX_TIMEOUT);
        if (usual != null && longest != null && usual.compareTo(longest) > 0) {
            values.contradiction(
                    shown(DEFAULT_TIMEOUT) + " must not be longer than " + shown(MAX_TIMEOUT),
                    DEFAULT_TIMEOUT,
                    MAX_TIMEOUT);
        }
    }

    private void checkMemory() {
        Integer value = values.get(MAX_VALUE);
        Long memory = values.get(MAX_INFLIGHT_BYTES);
        if (value == null || memory == null) {
            return;
        }
        long longest = JSON_FACTOR * value + JSON_REST;
        if (memory < longest) {
            values.contradiction(
                    shown(MAX_INFLIGHT_BYTES) + " must be at least " + longest + ", to hold " + shown(MAX_VALUE)
                            + " as JSON",
                    MAX_INFLIGHT_BYTES,
                    MAX_VALUE);
        }
    }

    private void checkAudit() {
        Path file = values.get(AUDIT_FILE);
        Path data = values.get(DATA_DIR);
        if (file == null || data == null) {
            return;
        } else if (file.equals(ValueType.NONE)) {
            checkNeeded(List.of(AUDIT_FILE), AUDIT_REQUIRED, AUDIT_READS, AUDIT_MAX_SIZE, AUDIT_MAX_FILES);
        } else if (normal(file).startsWith(normal(data))) {
            values.contradiction(
                    "must not be in " + DATA_DIR.path() + ", which a restore moves aside or empties, but is " + file,
                    AUDIT_FILE);
        }
    }

    private void checkClientCertificates() {
        Path authority = values.get(CLIENT_CA);
        if (values.isChanged(CLIENT_CERTIFICATES) && authority != null && authority.equals(ValueType.NONE)) {
            values.contradiction(
                    "needs " + CLIENT_CA.path() + " too, which checks the certificates", CLIENT_CERTIFICATES);
        }
    }

    private static Path normal(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private String shown(Setting<?> setting) {
        return setting.path() + " (" + values.text(setting) + ")";
    }
}
