package io.trivet.server.raft.repair;

import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;

/**
 * The position that a member is known to have acknowledged. An intact node is never behind it.
 *
 * @param term the member has stored this term
 * @param index its log has reached this index in that term. Only a leader of a later term can make it shorter
 * @param applied it has applied this index, so its log or its snapshot has that for good
 */
public record AcknowledgedPosition(long term, long index, long applied) {
    public static final AcknowledgedPosition NONE = new AcknowledgedPosition(0, 0, 0);

    /** Merges two positions into the furthest that they prove. */
    AcknowledgedPosition merge(AcknowledgedPosition other) {
        AcknowledgedPosition later = other.term > term || (other.term == term && other.index > index) ? other : this;
        return new AcknowledgedPosition(later.term, later.index, Math.max(applied, other.applied));
    }

    /** Whether a node at the given position has lost something that it had acknowledged. */
    boolean exceeds(Position node) {
        return applied > node.lastIndex() || term > node.term() || (term == node.term() && index > node.lastIndex());
    }

    /** The refusal of a node that is behind this position, as reported by a witness. */
    public Refusal lostBy(Position node, String witness) {
        return Reason.LOST_WRITES.because("this node has forgotten what it acknowledged: it is at term " + node.term()
                + " and index " + node.lastIndex() + ", but " + witness + " knows that it had reached term " + term
                + " and index " + Math.max(index, applied));
    }

    void write(ByteWriter out) {
        out.counter(term).counter(index).counter(applied);
    }

    static AcknowledgedPosition read(ByteReader in) {
        return new AcknowledgedPosition(in.counter(), in.counter(), in.counter());
    }
}
