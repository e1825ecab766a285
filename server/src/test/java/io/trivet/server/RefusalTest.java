package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Repair;
import io.trivet.server.directory.Takeover;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.join.ClusterJoin;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.join.JoinRules;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Responses;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.repair.AcknowledgedPosition;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.RecoverRules;
import io.trivet.server.raft.repair.RepairRules;
import io.trivet.server.raft.repair.RepairRules.Decision;
import io.trivet.server.service.LogLevels;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.testing.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Each reason for which a node refuses to start, with its exit code. The node is n1 of three. */
class RefusalTest {
    private static final Path ROOT = Path.of("/data");
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<Member> FOUNDERS = List.of(member(1, "i1"), member(2, "i2"), member(3, "i3"));
    private static final Incarnation FORMED = new Incarnation("f", FOUNDERS, null, 0);
    private static final NodeIdentity MEMBER =
            new NodeIdentity("n1", "c", "i1", NodeIdentity.EMPTY, State.MEMBER, FORMED, Fence.NONE, null);
    private static final NodeIdentity EMPTIED =
            new NodeIdentity("n1", "c", "new", NodeIdentity.EMPTY, State.NEW, null, Fence.NONE, null);
    private static final NodeIdentity RESTORED = EMPTIED.with(State.NEW, "backup:one");
    private static final NodeIdentity LEFT_OUT = MEMBER.admitted(new Incarnation(
                    "g",
                    FOUNDERS.subList(1, 3),
                    new Takeover(
                            NOW,
                            List.of("f"),
                            "n2",
                            List.of("n2"),
                            List.of("n1"),
                            List.of("i1"),
                            9,
                            9,
                            Duration.ZERO,
                            3,
                            0,
                            Map.of()),
                    0))
            .with(State.LEFT_OUT, NodeIdentity.EMPTY);

    @TempDir
    private Path directory;

    private int directories;

    private record Row(Reason reason, int exitCode, String message, Executable start) {}

    private List<Row> table() {
        return List.of(
                // 1. Local
                new Row(Reason.CONFIGURATION, 2, "cannot read the root token", this::loseToken),
                new Row(Reason.ADDRESS, 5, "cannot listen on the http address", this::startAtTakenAddress),
                new Row(
                        Reason.UNUSABLE_DIRECTORY,
                        4,
                        "is a file",
                        () -> DataDirectory.open(config("data_dir=" + Files.createFile(directory.resolve("file"))))),
                new Row(
                        Reason.UNUSABLE_DIRECTORY,
                        4,
                        "has data, such as photo",
                        () -> DataDirectory.open(having("photo", ""))),
                new Row(Reason.IN_USE, 4, "in use by another process", this::openTwice),
                new Row(Reason.CORRUPT_IDENTITY, 4, "is not JSON", () -> DataDirectory.open(having("node.json", "{"))),
                new Row(
                        Reason.OTHER_FORMAT,
                        4,
                        "written by a newer version",
                        () -> DataDirectory.open(having("node.json", "{\"format\": 4}"))),
                new Row(
                        Reason.OTHER_NODE,
                        4,
                        "belongs to node n1, not n2",
                        () -> IdentityRules.requireOwner(MEMBER, NodeIdentity.fresh("n2", "c"), ROOT)),
                new Row(
                        Reason.OTHER_NODE,
                        4,
                        "belongs to cluster c, not d",
                        () -> IdentityRules.requireOwner(MEMBER, NodeIdentity.fresh("n1", "d"), ROOT)),
                new Row(Reason.WRONG_RESTORE, 4, "was interrupted", () -> local(in(State.RESTORING))),
                new Row(
                        Reason.WRONG_RESTORE,
                        4,
                        "to start without data",
                        () -> DataDirectory.open(having(".trivet-restoring", ""))),
                new Row(Reason.WRONG_RESTORE, 4, "restored for other members", () -> local(RESTORED)),
                new Row(Reason.DIVERGED, 4, "has writes that the cluster has lost", () -> local(in(State.DIVERGED))),
                new Row(
                        Reason.REMOVED_BEFORE,
                        4,
                        "was removed from cluster c",
                        () -> IdentityRules.requireNotRemoved(in(State.REMOVED), ROOT)),
                new Row(Reason.REMOVED, 7, "since the takeover", () -> local(LEFT_OUT)),
                new Row(
                        Reason.REMOVED,
                        7,
                        "since the takeover",
                        () -> local(LEFT_OUT.with(State.REMOVED, NodeIdentity.EMPTY))),
                // 2. Repair
                new Row(
                        Reason.NOT_REPAIRED,
                        4,
                        "without another member",
                        () -> repair(MEMBER, true, Kind.FORGOTTEN, 0)),
                new Row(
                        Reason.NOT_REPAIRED,
                        4,
                        "in the middle of a takeover",
                        () -> repair(in(State.TAKING_OVER), false, Kind.FORGOTTEN, 0)),
                new Row(
                        Reason.NOT_REPAIRED,
                        4,
                        "storage.repair is off",
                        () -> repair(MEMBER, false, Kind.OUTVOTED, 0, "storage.repair=off")),
                new Row(
                        Reason.NOT_REPAIRED,
                        4,
                        "2 times within 24 hours",
                        () -> repair(MEMBER, false, Kind.LOG, 2, "storage.max_repairs_per_day=2")),
                // 3. Recover
                new Row(Reason.LOST_LOG, 4, "has lost its raft log", this::prepareWithoutLog),
                new Row(
                        Reason.LOST_WRITES,
                        6,
                        "ends at index 7, but the store has applied index 8",
                        () -> RecoverRules.requireReaches(7, 8)),
                new Row(
                        Reason.DIVERGED,
                        4,
                        "has writes that the cluster has lost",
                        () -> RecoverRules.requireSameEntry(new EntryId(8, 2), 3, MEMBER, ROOT)),
                new Row(
                        Reason.STORAGE,
                        6,
                        "entry 8 of the raft log",
                        () -> RecoverRules.requireSameEntry(new EntryId(8, 2), 0, MEMBER, ROOT)),
                // 4. Admit
                new Row(
                        Reason.WRONG_RESTORE,
                        4,
                        "this node is empty, but n2 was restored",
                        () -> admit(EMPTIED, newcomer("backup:two"))),
                new Row(
                        Reason.WRONG_RESTORE,
                        4,
                        "restored from different backups",
                        () -> admit(RESTORED, newcomer("backup:two"))),
                new Row(
                        Reason.WRONG_RESTORE,
                        4,
                        "part of a running cluster",
                        () -> admit(RESTORED, running(members(FOUNDERS.get(0)), Level.NEWEST, true))),
                new Row(
                        Reason.OTHER_FORMAT,
                        4,
                        "upgrade this node",
                        () -> admit(EMPTIED, running(members(FOUNDERS.get(0)), Level.NEWEST + 1, true))),
                new Row(
                        Reason.LOST_DIRECTORY,
                        4,
                        "n1 is a member that has data",
                        () -> admit(EMPTIED, running(members(FOUNDERS.get(0)), Level.NEWEST, true))),
                new Row(
                        Reason.OTHER_ADDRESS,
                        4,
                        "n1 was added at host9:1",
                        () -> admit(EMPTIED, running(members(moved("")), Level.NEWEST, true))),
                new Row(
                        Reason.OTHER_ADDRESS,
                        4,
                        "the cluster knows it at host9:1",
                        () -> rules(MEMBER).requireAddress(members(moved("i1")))),
                new Row(
                        Reason.REMOVED,
                        7,
                        "n1 was removed",
                        () -> admit(EMPTIED, running(without("new"), Level.NEWEST, true))),
                new Row(Reason.OLD_MEMBER, 4, "before 0.10.0, as on n2", this::startBesideOldMember),
                new Row(Reason.LOST_WRITES, 6, "n2 knows that it had reached term 3 and index 9", () -> {
                    throw new AcknowledgedPosition(3, 9, 0).lostBy(new Position(3, 8), "n2");
                }));
    }

    @TestFactory
    Stream<DynamicTest> when_aNodeMustNotStart_then_itIsRefusedWithItsExitCode() {
        return table().stream()
                .map(row -> DynamicTest.dynamicTest(row.reason() + ": " + row.message(), () -> {
                    Refusal refusal = assertThrows(Refusal.class, row.start());
                    assertEquals(row.reason(), refusal.reason(), refusal::getMessage);
                    assertEquals(row.exitCode(), refusal.exitCode().code());
                    assertTrue(refusal.getMessage().contains(row.message()), refusal::getMessage);
                }));
    }

    @Test
    void when_aReasonIsAdded_then_theTableHasIt() {
        assertEquals(
                EnumSet.allOf(Reason.class), table().stream().map(Row::reason).collect(Collectors.toSet()));
    }

    @Test
    void when_nothingIsProved_then_aNodeGoesOnOrWaits() throws Exception {
        local(MEMBER);
        local(EMPTIED);
        assertEquals(Decision.REPAIR, repair(MEMBER, false, Kind.FORGOTTEN, 1, "storage.max_repairs_per_day=2"));
        assertEquals(Decision.CONTINUE_UNREPAIRED, repair(MEMBER, false, Kind.STORE, 0, "storage.repair=off"));
        RecoverRules.requireReaches(8, 8);
        RecoverRules.requireSameEntry(new EntryId(8, 2), 2, MEMBER, ROOT);
        rules(MEMBER).requireAddress(members(FOUNDERS.get(0)));
        for (Member known : List.of(FOUNDERS.get(0), moved(""))) {
            JoinRules.Step step = admit(EMPTIED, running(members(known), Level.NEWEST, false));
            assertNull(step.admitted());
            assertTrue(step.doing().startsWith("waits for a quorum"), step::doing);
        }
    }

    @Test
    void when_aNodeStaysDown_then_theAdviceFitsItsCluster() throws Exception {
        RepairRules alone = new RepairRules(MEMBER, config().storage(), ROOT, true);
        RepairRules among = new RepairRules(MEMBER, config().storage(), ROOT, false);
        Corruption damage = new Corruption(Kind.LOG, "it is wrong", NOW);
        assertTrue(alone.repairIsOff(damage).contains("--salvage"));
        assertTrue(among.repairIsOff(damage).contains("member replace n1"));
        assertTrue(among.notDuringTakeover(damage).getMessage().contains("Start all members"));
        assertTrue(IdentityRules.leftOut(LEFT_OUT, ROOT).getMessage().contains("member add n1"));
    }

    @Test
    void when_aMemberIsRemovedAfterATakeover_then_itWasNotLeftOut() throws Exception {
        NodeIdentity removed = new NodeIdentity(
                "n2", "c", "i2", NodeIdentity.EMPTY, State.REMOVED, LEFT_OUT.incarnation(), Fence.NONE, null);
        assertEquals(removed, IdentityRules.requireUsable(removed, config().members(), ROOT));
    }

    private void startBesideOldMember() throws Throwable {
        Host host = new Host((message, cause) -> {}, Supervisor.NONE, LogLevels.FIXED, 1);
        try (TestMembers old = new TestMembers();
                EmbeddedCluster cluster = new EmbeddedCluster("test", directory::resolve, FreePorts::one, host)) {
            old.introduce(cluster.member("n2"), Level.FLOOR - 1, true);
            cluster.start(cluster.configure("n1", List.of("n1", "n2", "n3"), List.of()))
                    .awaitStart();
        }
    }

    private static Member member(int number, String instance) {
        return new Member("n" + number, instance, "host" + number + ":1", "host" + number + ":2");
    }

    private static Member moved(String instance) {
        return new Member("n1", instance, "host9:1", "host9:2");
    }

    private static Membership members(Member first) {
        return new Membership(5, List.of(first, FOUNDERS.get(1), FOUNDERS.get(2)), List.of());
    }

    private static Membership without(String instance) {
        return new Membership(5, FOUNDERS.subList(1, 3), List.of(instance));
    }

    private static NodeIdentity in(State state) {
        return MEMBER.with(state, NodeIdentity.EMPTY);
    }

    private NodeConfig config(String... settings) throws Exception {
        StringBuilder yaml = new StringBuilder("node_id: n1\ncluster_id: c\nmembers:\n");
        FOUNDERS.forEach(member -> yaml.append(
                "  - {id: " + member.id() + ", raft: '" + member.raft() + "', http: '" + member.http() + "'}\n"));
        return ConfigLoader.load(Files.writeString(directory.resolve("node.yaml"), yaml), List.of(settings));
    }

    /** With a data directory that has one file. */
    private NodeConfig having(String file, String content) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data" + directories++));
        Files.writeString(data.resolve(file), content);
        return config("data_dir=" + data);
    }

    private void loseToken() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "x".repeat(40));
        NodeConfig config = config("auth.root_token_file=" + token);
        Files.delete(token);
        ConfiguredFiles.check(config);
    }

    private void startAtTakenAddress() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> settings =
                    List.of("data_dir=" + directory.resolve("data"), "http.listen=127.0.0.1:" + taken.getLocalPort());
            Node.start(ConfigLoader.load(null, settings), Host.DEFAULT)
                    .awaitStart()
                    .close();
        }
    }

    private void openTwice() throws Exception {
        NodeConfig config = having("LOCK", "");
        try (DataDirectory first = DataDirectory.open(config)) {
            DataDirectory.stopped(first.root()).close();
        }
    }

    private void prepareWithoutLog() throws Exception {
        try (DataDirectory folder = DataDirectory.open(having("LOCK", ""))) {
            folder.update(MEMBER);
            folder.prepareRaft();
        }
    }

    private void local(NodeIdentity identity) throws Exception {
        IdentityRules.requireIncluded(IdentityRules.requireUsable(identity, config().members(), ROOT), ROOT);
    }

    private Decision repair(NodeIdentity identity, boolean isAlone, Kind kind, int repairsToday, String... settings)
            throws Exception {
        Corruption damage = new Corruption(kind, "it is wrong", NOW);
        List<Repair> history = new ArrayList<>(Collections.nCopies(repairsToday, new Repair(damage, NOW, "", "")));
        history.add(new Repair(damage, NOW.minus(Duration.ofDays(1)), "", ""));
        return new RepairRules(identity, config(settings).storage(), ROOT, isAlone)
                .decide(List.of(damage), history, NOW);
    }

    private JoinRules rules(NodeIdentity self) throws Exception {
        return new JoinRules(config(), self, ROOT);
    }

    /** Only n2 responds. */
    private JoinRules.Step admit(NodeIdentity self, Introduction other) throws Exception {
        return rules(self)
                .next(new Responses<>(Map.of(config().members().get(1), other), Map.of()), Holder.NONE, "fresh");
    }

    private Introduction newcomer(String origin) throws Exception {
        return ClusterJoin.newcomer(
                config(), new NodeIdentity("n2", "c", "i2", origin, State.NEW, null, Fence.NONE, null), Holder.NONE);
    }

    private static Introduction running(Membership members, int level, boolean isConfirmed) {
        return new Introduction(
                new NodeIdentity("n2", "c", "i2", NodeIdentity.EMPTY, State.MEMBER, FORMED, Fence.NONE, null),
                members,
                level,
                isConfirmed,
                1,
                "",
                false,
                false);
    }
}
