package io.trivet.server.raft.rejoin;

import static io.trivet.server.raft.membership.PlayedMembers.assertOutcome;
import static io.trivet.server.raft.membership.PlayedMembers.member;
import static io.trivet.server.raft.membership.PlayedMembers.newcomer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.PlayedMembers;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.statemachine.command.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the leader lets a newcomer replace an instance. */
class RejoinsTest implements Rejoins.Peers {

    private static final Duration SILENCE = Duration.ofSeconds(3);

    private final Map<Address, NodeIdentity> atAddress = new HashMap<>();
    private final List<String> audited = new ArrayList<>();
    private boolean canAudit = true;
    private Deadline identifiedBy;
    private Rejoins rejoins;

    @TempDir
    private Path directory;

    @AutoClose
    private PlayedMembers cluster;

    private void form(int size, int level, String... settings) throws ConfigException {
        cluster = new PlayedMembers(directory, size, level);
        NodeConfig config = ConfigLoader.load(
                null,
                Stream.concat(Stream.of("cluster.rejoin=true"), Stream.of(settings))
                        .toList());
        rejoins = new Rejoins(
                cluster.clock,
                config,
                cluster.members,
                cluster.leadership,
                cluster.changes,
                this,
                id -> canAudit && audited.add(id));
    }

    private Newcomer startEmpty(int number, String instance, int level) {
        Newcomer started = newcomer("n" + number, instance, level, true);
        atAddress.put(Members.raft(member(number)), started.identity());
        cluster.down.add("n" + number);
        return started;
    }

    private CompletableFuture<Void> accept(Newcomer asking) {
        return rejoins.accept(asking, cluster.deadline());
    }

    private CompletableFuture<Void> acceptAfterSilence(Newcomer asking) {
        assertOutcome("member_exists: the leader waits", accept(asking));
        cluster.clock.advance(SILENCE);
        return accept(asking);
    }

    private void rejoin(int number, String instance) {
        Newcomer asking = startEmpty(number, instance, Level.NEWEST);
        assertOutcome("done", acceptAfterSilence(asking));
        cluster.voters.run();
        assertOutcome("done", accept(asking));
        cluster.down.clear();
        cluster.voters.run();
        assertOutcome("done", accept(asking));
        assertEquals(instance, cluster.current().member("n" + number).instance());
    }

    @Test
    void when_theEarlierInstanceIsNotSilentForLongEnough_then_itStays() throws Exception {
        form(3, Level.FLOOR);
        Newcomer first = startEmpty(3, "first", Level.NEWEST);
        accept(first);
        assertEquals(3_000, identifiedBy.remainingMillis(), "the newcomer is to get the response in time");
        cluster.clock.advance(SILENCE.minusNanos(1));
        assertOutcome("member_exists: the leader waits", accept(first));

        List<Runnable> interruptions = List.of(
                () -> rejoins.recordContact("i3"),
                () -> cluster.leadership.started(2),
                () -> accept(startEmpty(3, "second", Level.NEWEST)),
                () -> {
                    startEmpty(3, "i3", Level.NEWEST);
                    assertOutcome("member_exists: the leader finds another node", accept(first));
                },
                () -> {
                    atAddress.clear();
                    assertOutcome("member_exists: the leader does not reach it", accept(first));
                });
        for (Runnable interruption : interruptions) {
            cluster.clock.advance(SILENCE);
            interruption.run();
            assertOutcome("member_exists: the leader waits", accept(startEmpty(3, "first", Level.NEWEST)));
        }

        cluster.clock.advance(SILENCE);
        assertOutcome("done", accept(first));
        assertEquals(List.of("i3"), cluster.current().removed());
    }

    @Test
    void when_aNodeMayNotRejoin_then_itIsRefusedAsAnyThatJoins() throws Exception {
        form(3, Level.NEWEST);
        rejoin(3, "new");

        assertOutcome("member_exists: n3 is a member with another", accept(startEmpty(3, "i3", Level.NEWEST)));
        assertOutcome("member_exists: n2 is a member with another", accept(newcomer("n2", "x", Level.NEWEST, false)));
        assertOutcome("Missing", accept(startEmpty(4, "x", Level.NEWEST)));
        assertOutcome("node_too_old", accept(startEmpty(2, "x", Level.NEWEST - 1)));
        cluster.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertOutcome("Unavailable", accept(startEmpty(2, "x", Level.NEWEST)));
    }

    @Test
    void when_theLeaderLacksTheSetting_then_noInstanceIsReplaced() throws Exception {
        form(3, Level.NEWEST, "cluster.rejoin=false");
        assertOutcome("member_exists: cluster.rejoin is off", accept(startEmpty(3, "new", Level.NEWEST)));
    }

    @Test
    void when_aMemberRejoinsTooOften_then_itWaitsForADay() throws Exception {
        form(3, Level.NEWEST, "cluster.max_rejoins_per_day=1");
        rejoin(3, "first");
        rejoin(2, "of another member");
        Newcomer second = startEmpty(3, "second", Level.NEWEST);
        assertOutcome("member_exists: it has rejoined 1 times", acceptAfterSilence(second));

        cluster.clock.advance(Duration.ofDays(1).minus(SILENCE.multipliedBy(2)).minusNanos(1));
        assertOutcome("member_exists: it has rejoined 1 times", accept(second));
        cluster.clock.advance(Duration.ofNanos(1));
        assertOutcome("done", accept(second));
        assertEquals(List.of("n3", "n2", "n3"), audited);
    }

    @Test
    void when_aRejoinCannotBeAudited_then_itWaits() throws Exception {
        form(3, Level.NEWEST);
        canAudit = false;
        assertOutcome("member_exists: the leader, ", acceptAfterSilence(startEmpty(3, "new", Level.NEWEST)));
        assertEquals(List.of(), cluster.current().removed());
    }

    @Test
    void when_aMemberLosesItsDiskDuringAnUpgrade_then_itRejoins_andTheLevelRisesAfterwards() throws Exception {
        form(5, Level.FLOOR);
        cluster.down.add("n4");
        cluster.level.check();
        assertEquals(Level.FLOOR, cluster.level.current());

        rejoin(4, "new");
        cluster.level.check();
        assertEquals(Level.NEWEST, cluster.level.current());
    }

    @Override
    public CompletableFuture<NodeIdentity> identify(Address at, Deadline deadline) {
        identifiedBy = deadline;
        return atAddress.containsKey(at)
                ? CompletableFuture.completedFuture(atAddress.get(at))
                : CompletableFuture.failedFuture(FailureException.late("it is silent"));
    }
}
