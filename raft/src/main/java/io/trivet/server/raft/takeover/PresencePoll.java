package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.transport.ListenerProbe;
import io.trivet.server.transport.WrongPeerException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * What happened when one member was asked for its presence.
 *
 * @param presence null without one
 * @param trouble why there is none; otherwise empty
 * @param instead the id of another member that has responded at the address; otherwise empty
 */
record PresencePoll(Result result, @Nullable PresenceReport presence, String trouble, String instead) {

    private static final Duration PAUSE = Duration.ofMillis(200);

    enum Result {
        PRESENT,
        /** A node runs there and cannot be asked, such as for its certificate or release. It may be part of a quorum. */
        UNWILLING,
        /** No node responds there, or a different one than this member. */
        ABSENT
    }

    /**
     * Retries until the deadline, because a member that restarts refuses connections for a moment. Blocks meanwhile.
     */
    static PresencePoll of(Address member, TakeoverCalls calls, Deadline deadline) throws InterruptedException {
        boolean runs = false;
        while (true) {
            Throwable failure;
            try {
                return new PresencePoll(
                        Result.PRESENT, calls.presence(member, deadline).get(), "", "");
            } catch (ExecutionException e) {
                failure = Objects.requireNonNull(e.getCause());
            }
            runs = !(failure instanceof Question.RefusedException || failure instanceof WrongPeerException)
                    && (runs || ListenerProbe.isResponsive(member.host(), member.port(), deadline));
            if (deadline.remainingMillis() < 2 * PAUSE.toMillis()) {
                return new PresencePoll(
                        runs ? Result.UNWILLING : Result.ABSENT,
                        null,
                        String.valueOf(failure.getMessage()),
                        failure instanceof WrongPeerException wrong ? wrong.member() : "");
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }
}
