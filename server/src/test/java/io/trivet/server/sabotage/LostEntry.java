package io.trivet.server.sabotage;

import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import java.nio.ByteBuffer;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** After a restart the replay of the log passes over the first few entries that the store does not hold yet. */
public final class LostEntry {
    private static final int ENTRIES = 4;

    private LostEntry() {}

    @Advice.OnMethodEnter
    static void beforeReplay(@Advice.Argument(1) EntryId committed, @Advice.Argument(2) Store store) {
        skip(committed, store);
    }

    /** Counts entries of the log as applied that the store has never seen. */
    public static void skip(EntryId committed, Store store) {
        long last = committed.index();
        if (last > store.appliedIndex()) {
            byte[] nothing = ProposalCodec.encode(new Proposal(0, new Command.Compact(0)));
            long skipped = Math.min(last, store.appliedIndex() + ENTRIES);
            store.apply(List.of(new Entry(skipped, committed.term(), ByteBuffer.wrap(nothing))));
        }
    }
}
