package io.trivet.server.http.etcd.rpc;

import io.trivet.server.service.ListService;
import io.trivet.statemachine.command.Command;

/**
 * The compacted revision as etcd's clients know it. Ours is the last revision whose changes are deleted, and etcd's is the first whose
 * changes are left, so it is ours plus one. No other class converts between them. Stateless.
 */
public final class CompactedRevision {
    /** What etcd reports before the first compaction. */
    private static final long NONE = -1;

    private CompactedRevision() {}

    /** etcd's number for a compacted revision of ours. */
    public static long toEtcd(long ours) {
        return ours + 1;
    }

    /** The command that compacts as far as etcd does for a revision. */
    public static Command compactTo(long etcds) {
        return new Command.Compact(Math.max(1, etcds) - 1);
    }

    /**
     * The oldest revision that a client may read. The store can read its compacted revision, unless a client has
     * compacted that one.
     */
    public static long of(ListService lists) {
        long ours = lists.compactedRevision();
        return ours == 0 ? NONE : Math.max(ours, byClients(lists));
    }

    /**
     * The revision of the last compaction by a client. A new compaction is checked only against this one, as etcd does
     * not compact by itself.
     */
    public static long byClients(ListService lists) {
        long ours = lists.clientCompacted();
        return ours == 0 ? NONE : Math.min(toEtcd(ours), lists.revision());
    }

    /**
     * Refuses to read a revision that a client has compacted, even the last one, which our own API still reads.
     *
     * @param revision 0 for the current one
     */
    public static void requireReadable(long revision, ListService lists) {
        if (revision > 0 && revision < of(lists)) {
            throw EtcdErrors.COMPACTED.exception();
        }
    }
}
