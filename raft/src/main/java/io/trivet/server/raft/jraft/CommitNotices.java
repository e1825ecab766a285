package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * Notifies followers at once that an entry is committed. JRaft sends the commit index only with the next entries or the
 * next heartbeat, so a watch on a follower would receive a lone write about 50 ms late, and under load only after the
 * next sync.
 *
 * <p>A notice is an ordinary heartbeat, which all releases understand. It must name the entry by index and term, and go
 * only to a member that has acknowledged that entry. So it stays true under any later leader. A notice that is lost
 * only delays the follower.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class CommitNotices {
    /** A pending notice. Keeps only the header fields of the acknowledged message, not its entries. */
    private record Notice(
            EntryId entry, long term, String group, String from, String to, Consumer<AppendEntriesRequest> sender) {
        /** @param known the acknowledged entry, or an earlier one of its term */
        void send(EntryId known) {
            sender.accept(AppendEntriesRequest.newBuilder()
                    .setGroupId(group)
                    .setServerId(from)
                    .setPeerId(to)
                    .setTerm(term)
                    .setPrevLogIndex(known.index())
                    .setPrevLogTerm(known.term())
                    .setCommittedIndex(known.index())
                    .build());
        }
    }

    /** The unsent notice of each member, for the last entry that it has acknowledged. */
    private final Map<Address, Notice> unsent = new ConcurrentHashMap<>();

    private final AtomicReference<EntryId> committed = new AtomicReference<>(EntryId.NONE);

    /**
     * Records that a member has synced these entries.
     *
     * @param send sends a message to that member
     */
    void acknowledged(Address member, AppendEntriesRequest entries, Consumer<AppendEntriesRequest> send) {
        int count = entries.getEntriesCount();
        EntryId last = new EntryId(
                entries.getPrevLogIndex() + count, entries.getEntries(count - 1).getTerm());
        Notice notice = new Notice(
                last, entries.getTerm(), entries.getGroupId(), entries.getServerId(), entries.getPeerId(), send);
        unsent.put(member, notice);
        sendIfCommitted(member, notice);
    }

    /** Records that the leader has committed an entry, and so all earlier ones of that term. */
    public void committed(EntryId last) {
        committed.accumulateAndGet(last, BinaryOperator.maxBy(EntryId::compareTo));
        unsent.forEach((member, notice) -> {
            if (notice.entry().term() == last.term() && notice.entry().index() > last.index()) {
                notice.send(last); // the member is ahead of the quorum, and gets another notice for the rest
            }
            sendIfCommitted(member, notice);
        });
    }

    private void sendIfCommitted(Address member, Notice notice) {
        EntryId last = Objects.requireNonNull(committed.get());
        if (notice.entry().term() < last.term()) {
            unsent.remove(member, notice); // it is never sent, and the member may be gone
        } else if (notice.entry().term() == last.term()
                && notice.entry().index() <= last.index()
                && unsent.remove(member, notice)) {
            notice.send(notice.entry());
        }
    }
}
