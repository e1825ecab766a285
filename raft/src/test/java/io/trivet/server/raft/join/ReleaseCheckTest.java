package io.trivet.server.raft.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.statemachine.command.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The node n1 asks two members over real connections. */
class ReleaseCheckTest {
    @AutoClose
    private final TestMembers network = new TestMembers();

    private final ReleaseCheck check = new ReleaseCheck(SystemScheduler.INSTANCE, "n1", network.transport);
    private final Member second = member("n2");
    private final Member third = member("n3");
    private final List<Member> members = List.of(member("n1"), second, third);

    private static Member member(String id) {
        Address address = TestMembers.freeAddress();
        return new Member(id, address, address);
    }

    @Test
    void when_aMemberIsTooOld_then_theRefusalNamesIt_andBothWaysOn() {
        network.introduce(second, Level.FLOOR - 1, false);
        network.introduce(third, Level.FLOOR - 1, true);

        Throwable failure = assertThrows(CompletionException.class, check.introductions(members)::join);

        String message = assertInstanceOf(Refusal.class, failure.getCause()).getMessage();
        assertTrue(message.startsWith("n1 cannot run beside a release before 0.10.0, as on n3. "), message);
        assertTrue(message.contains("stop all nodes") && message.contains("to 0.10.0 first"), message);
    }

    @Test
    void when_theClusterHasReachedTheFloor_then_anOldMemberStopsNoOther() {
        network.introduce(second, Level.FLOOR, false);
        network.introduce(third, Level.FLOOR - 1, true);

        assertEquals(
                Set.of(second), check.introductions(members).join().received().keySet());
    }

    @Test
    void when_aMemberIsDown_then_itIsNotTakenForOld() {
        network.introduce(second, Level.FLOOR - 1, false);

        assertEquals(
                Set.of(third), check.introductions(members).join().failures().keySet());
    }
}
