package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.trivet.server.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The connection over which this node receives the leader's entries and heartbeats. The kernel closes it as soon as the
 * leader's process exits. Thread-safe; nothing blocks.
 */
public final class LeaderConnection {
    /** A connection that another member has opened. */
    static final class Inbound {
        private volatile boolean isClosed;
    }

    private final Scheduler scheduler;
    private volatile String group = "";
    private volatile Runnable lost = () -> {};
    private volatile @Nullable Inbound current;
    private volatile boolean receivesSnapshot;
    private volatile long lastContactAt;

    public LeaderConnection(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Sets the Raft group whose leaders count. The leader of another cluster incarnation may keep sending to this address, and would
     * hide the silence of this node's own.
     */
    void admitted(String toGroup) {
        group = toGroup;
    }

    /** @param task runs on any thread each time that the connection was closed; must not block */
    public void onLost(Runnable task) {
        lost = task;
    }

    /** Whether the connection was closed or timed out, and no leader has sent anything since. Also true before the first message. */
    public boolean isLost() {
        return current == null;
    }

    /** Whether the leader has sent a snapshot, and no entries since: this node's log and configuration may be outdated. */
    public boolean receivesSnapshot() {
        return receivesSnapshot;
    }

    /** When this node last received entries or a heartbeat, or a part of them, by {@link Scheduler#nanoTime}; 0 if never. */
    public long lastContactAt() {
        return lastContactAt;
    }

    /** Records that no leader has sent anything for an election timeout. Called on the thread that receives the messages. */
    public void timedOut() {
        current = null;
    }

    /** Records a part of a message. Heartbeats wait behind long entries, which may take longer than an election timeout. */
    void receiving(Inbound on) {
        if (current == on) {
            lastContactAt = scheduler.nanoTime();
        }
    }

    void received(Inbound on, Object request) {
        if (request instanceof AppendEntriesRequest entries && group.equals(entries.getGroupId())) {
            lastContactAt = scheduler.nanoTime();
            if (receivesSnapshot && entries.getEntriesCount() > 0) {
                receivesSnapshot = false;
            }
            if (current != on) {
                current = on;
                if (on.isClosed) { // meanwhile, by another thread
                    closed(on);
                }
            }
        } else if (request instanceof InstallSnapshotRequest snapshot && group.equals(snapshot.getGroupId())) {
            receivesSnapshot = true;
        }
    }

    void closed(Inbound connection) {
        connection.isClosed = true;
        if (current == connection) {
            current = null;
            lost.run();
        }
    }
}
