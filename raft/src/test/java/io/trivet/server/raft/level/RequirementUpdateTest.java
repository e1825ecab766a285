package io.trivet.server.raft.level;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.PlayedMembers;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.TokenRequirement;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequirementUpdateTest {
    /** Two voters have a root token, and the observer reports the given one. */
    @ParameterizedTest
    @CsvSource({
        "NONE,    PRESENT, STORED",
        "NONE,    ABSENT,  NONE",
        "NONE,    UNKNOWN, NONE",
        "STORED,  ABSENT,  STORED",
        "CLEARED, PRESENT, CLEARED",
        "CLEARED, UNKNOWN, CLEARED",
        "CLEARED, ABSENT,  NONE"
    })
    void when_theLeaderHasPolledAllMembers_then_oneCheckSettlesTheRequirement(
            TokenRequirement before, RootToken observer, TokenRequirement after, @TempDir Path directory)
            throws Exception {
        try (PlayedMembers cluster = new PlayedMembers(directory, 3, Level.NEWEST)) {
            if (before != TokenRequirement.NONE) {
                cluster.apply(new Command.RequireTokens(before, false));
            }
            List<MemberView> views = List.of(
                    view(1, false, RootToken.PRESENT), view(2, false, RootToken.PRESENT), view(3, true, observer));
            ClusterStatus found = new ClusterStatus("n1", 1, 1, cluster.store.level(), views);

            cluster.level.update(found);
            long settled = cluster.store.appliedIndex();
            assertEquals(after, cluster.store.accounts().requirement());

            cluster.level.update(found);
            assertEquals(settled, cluster.store.appliedIndex(), "the next check proposes nothing");
        }
    }

    private static MemberView view(int number, boolean isObserver, RootToken rootToken) {
        return new MemberView(
                Members.addressed(PlayedMembers.member(number)),
                isObserver,
                Statuses.reporting(Level.NEWEST, rootToken),
                0);
    }
}
