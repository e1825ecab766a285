package io.trivet.server.raft.level;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenRequirement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's own changes of the {@link TokenRequirement}, which follow from the members' root tokens. Stateless; nothing blocks. */
record RequirementUpdate(Scheduler scheduler, Store store, Leadership leadership, Proposer proposer) {
    private static final Logger LOG = LoggerFactory.getLogger(RequirementUpdate.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Proposes the change that the members' status calls for, if any. Never fails, as the next status tries again. */
    CompletableFuture<Void> run(ClusterStatus found) {
        TokenRequirement next = found.allHaveRootTokens() ? TokenRequirement.STORED : TokenRequirement.NONE;
        boolean isProved = next == TokenRequirement.STORED
                || !found.membersWith(RootToken.ABSENT).isEmpty();
        if (!isProved || !store.accounts().requirement().leadsTo(next) || !leadership.isEstablished()) {
            return CompletableFuture.completedFuture(null);
        }
        return proposer.proposeHere(new Command.RequireTokens(next, true), Deadline.after(TIMEOUT, scheduler))
                .handle((outcome, failure) -> {
                    if (failure == null && store.accounts().requirement() == TokenRequirement.STORED) {
                        LOG.info("the cluster has stored that it requires tokens, as all members have a root token");
                    }
                    return null;
                });
    }
}
