package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.raft.peer.ClusterStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** How the monitors of the members reach each other. Thread-safe; nothing blocks, and futures complete on I/O threads. */
public interface MemberReports {
    /** Asks every member for its status; never fails. */
    CompletableFuture<ClusterStatus> status();

    /** Asks a member for its report; fails if none comes by the deadline. */
    CompletableFuture<byte[]> ask(Member member, Deadline deadline);

    /** Sets the supplier of this node's report. It must not block. */
    void respondWith(Supplier<CompletableFuture<byte[]>> report);
}
