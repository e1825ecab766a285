package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.trivet.server.config.NodeConfig.Address;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The checks that this node's storage makes on a message before JRaft gets it.
 *
 * @param entries whether the leader's entries, or its heartbeat, agree with what this node has applied
 * @param snapshots whether the leader's snapshot agrees with what this node has applied
 * @param files whether a file of this node's snapshot may be sent; may read all of it
 * @param votes whether this node may vote for a candidate; may wait for the candidate
 * @param asks whether it may ask a member for its pre-vote; never blocks
 * @param waitsForDisk whether JRaft may wait for the disk with a message of this term; never blocks
 */
public record RaftGuards(
        Predicate<AppendEntriesRequest> entries,
        Predicate<InstallSnapshotRequest> snapshots,
        Predicate<GetFileRequest> files,
        Predicate<Address> votes,
        Predicate<Address> asks,
        LongPredicate waitsForDisk) {

    /** A copy of these guards that first refuses entries and snapshots whose term does not match the predicate. */
    public RaftGuards onlyOfTerms(LongPredicate terms) {
        return new RaftGuards(
                request -> terms.test(request.getTerm()) && entries.test(request),
                request -> terms.test(request.getTerm()) && snapshots.test(request),
                files,
                votes,
                asks,
                waitsForDisk);
    }

    /** The response to a message that was withheld from JRaft. The sender retries later. */
    static ErrorResponse refusal(String why) {
        return ErrorResponse.newBuilder()
                .setErrorCode(RaftError.EBUSY.getNumber())
                .setErrorMsg(why)
                .build();
    }
}
