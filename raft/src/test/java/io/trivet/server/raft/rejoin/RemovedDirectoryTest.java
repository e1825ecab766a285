package io.trivet.server.raft.rejoin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovedDirectoryTest {
    private static final Address RAFT = new Address("n2", 1);
    private static final Incarnation OWN = new Incarnation("own", List.of(), null, 0);
    private static final Member VACANT = new Member("n2", "", "n2:1", "n2:2");

    @Test
    void when_aNodeMayHaveTheOnlyCopyOfWrites_then_itsDataStays() {
        assertEquals(
                List.of(State.NEW, State.MEMBER, State.REMOVED),
                Stream.of(State.values())
                        .filter(state -> moves(state, OWN, VACANT, "old", true))
                        .toList());
    }

    @Test
    void when_aPartOfTheProofIsMissing_then_itsDataStays() {
        assertFalse(moves(State.REMOVED, OWN, VACANT, "old", false), "no quorum");
        assertFalse(moves(State.MEMBER, OWN, VACANT, "another", true), "not removed");
        assertFalse(
                moves(State.MEMBER, new Incarnation("takeover", List.of(), null, 0), VACANT, "old", true), "left out");
        assertFalse(moves(State.REMOVED, OWN, VACANT.joined("new"), "old", true), "replaced");
        assertFalse(moves(State.REMOVED, OWN, new Member("n2", "", "n3:1", "n3:2"), "old", true), "moved");
    }

    @Test
    void when_aCrashInterruptsTheMove_then_theNextStartFinishesIt(@TempDir Path root) throws Exception {
        NodeConfig config = ConfigLoader.load(null, List.of("data_dir=" + root, "cluster.rejoin=true"));
        NodeIdentity removed;
        try (DataDirectory folder = DataDirectory.open(config)) {
            removed = folder.identity().with(State.REMOVED, NodeIdentity.EMPTY);
            folder.update(removed);
        }
        Path aside = root.resolve("aside-removed-" + removed.instance());
        Files.createDirectories(aside.resolve("raft"));
        Files.createDirectories(root.resolve("store"));

        try (DataDirectory folder = DataDirectory.open(config)) {
            assertEquals(aside, folder.renew());
            assertEquals(State.NEW, folder.identity().state());
            assertNotEquals(removed.instance(), folder.identity().instance());
            assertFalse(Files.exists(folder.store()));
        }
        try (DataDirectory old = DataDirectory.forReading(aside)) {
            assertEquals(removed, old.identity());
            assertTrue(Files.exists(old.raft()) && Files.exists(old.store()));
        }
    }

    private static boolean moves(State state, Incarnation asked, Member listed, String removed, boolean isConfirmed) {
        Introduction other = new Introduction(
                NodeIdentity.fresh("n1", "c").admitted(asked),
                new Membership(9, List.of(listed), List.of(removed)),
                Level.NEWEST,
                isConfirmed,
                1,
                "",
                false,
                false);
        return RemovedDirectory.isAddedAgain(
                new NodeIdentity("n2", "c", "old", NodeIdentity.EMPTY, state, OWN, Fence.NONE, null), RAFT, other);
    }
}
