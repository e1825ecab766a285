package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.storage.LogManager;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.storage.EntryCodec;
import org.jspecify.annotations.Nullable;

/** JRaft's log manager as a {@link RaftLog}. */
record JRaftLog(LogManager log) implements RaftLog {
    @Override
    public long firstIndex() {
        return log.getFirstLogIndex();
    }

    @Override
    public long lastIndex() {
        return log.getLastLogIndex();
    }

    @Override
    public EntryId last() {
        return EntryCodec.id(log.getLastLogId(false));
    }

    @Override
    public EntryId lastSynced() {
        return EntryCodec.id(log.getLastLogId(true));
    }

    @Override
    public long term(long index) {
        return log.getTerm(index);
    }

    @Override
    public @Nullable RaftEntry entry(long index) {
        return EntryCodec.view(log.getEntry(index));
    }
}
