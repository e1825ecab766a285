package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import java.util.List;

/**
 * What a member can offer for the repair of another.
 *
 * @param id the member's name
 * @param term its current term
 * @param last the last entry of its log, which it may not have synced yet
 * @param applied the last entry that its store has applied
 * @param committedIndex the index up to which it knows its entries to be committed
 * @param voters the voters of its log's last configuration, including the old ones during a change
 * @param acknowledged the position that it knows the asking member to have acknowledged
 */
public record DonorReport(
        String id,
        State state,
        long term,
        EntryId last,
        EntryId applied,
        long committedIndex,
        List<Address> voters,
        AcknowledgedPosition acknowledged) {
    private static final int VERSION = 1;

    /** The donor's condition. The names are sent to other members. */
    public enum State {
        /**
         * It is repairing itself too, or has not reached its fence. It only has entries to offer; the rest of its
         * report is ignored.
         */
        IN_REPAIR,
        /** It takes part in Raft, but has found corruption, or differs from another replica. */
        SUSPECT,
        SOUND
    }

    boolean runs() {
        return state != State.IN_REPAIR;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(1 << 9)
                .unsignedByte(VERSION)
                .text(id)
                .text(state.name())
                .counter(term)
                .counter(last.index())
                .counter(last.term())
                .counter(applied.index())
                .counter(applied.term())
                .counter(committedIndex)
                .list(voters, (voter, to) -> to.text(voter.toString()));
        acknowledged.write(out);
        return out.toBytes();
    }

    static DonorReport decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, "a member's report for a repair");
        in.version(VERSION);
        return new DonorReport(
                in.text(),
                State.valueOf(in.text()),
                in.counter(),
                new EntryId(in.counter(), in.counter()),
                new EntryId(in.counter(), in.counter()),
                in.counter(),
                in.list(Integer.BYTES, voter -> Address.parse(voter.text())),
                AcknowledgedPosition.read(in));
    }
}
