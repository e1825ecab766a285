package io.trivet.statemachine.command;

import java.util.List;
import java.util.Set;

/**
 * What must hold of a key's current record for a write to take effect; a deterministic function of the store.
 * The HTTP conditional headers of RFC 9110 section 13.1 map onto it one to one.
 */
public sealed interface Condition {

    /** Always holds. */
    record Always() implements Condition {
        static final int KIND = 0;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND);
        }

        @Override
        public boolean holds(long modRevision) {
            return true;
        }
    }

    /** Holds when the key has a record ({@code If-Match: *}). */
    record Exists() implements Condition {
        static final int KIND = 1;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND);
        }

        @Override
        public boolean holds(long modRevision) {
            return modRevision != 0;
        }
    }

    /** Holds when the key has no record ({@code If-None-Match: *}). */
    record Absent() implements Condition {
        static final int KIND = 2;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND);
        }

        @Override
        public boolean holds(long modRevision) {
            return modRevision == 0;
        }
    }

    /** Holds when the key has a record whose modRevision is one of these ({@code If-Match: "n", …}). */
    record RevisionIn(Set<Long> revisions) implements Condition {
        static final int KIND = 3;

        public RevisionIn {
            revisions = Set.copyOf(revisions);
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(sorted(revisions), (revision, to) -> to.number(revision));
        }

        @Override
        public boolean holds(long modRevision) {
            return modRevision != 0 && revisions.contains(modRevision);
        }
    }

    /** Holds when the key has no record, or one whose modRevision is none of these ({@code If-None-Match: "n", …}). */
    record RevisionNotIn(Set<Long> revisions) implements Condition {
        static final int KIND = 4;

        public RevisionNotIn {
            revisions = Set.copyOf(revisions);
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(sorted(revisions), (revision, to) -> to.number(revision));
        }

        @Override
        public boolean holds(long modRevision) {
            return modRevision == 0 || !revisions.contains(modRevision);
        }
    }

    /** The condition that always holds. */
    Condition ALWAYS = new Always();

    /**
     * Whether the condition holds.
     *
     * @param modRevision the modRevision of the key's current record, 0 when it has none
     */
    boolean holds(long modRevision);

    /** Writes what {@link #read} reads: the kind, then the fields. */
    void write(ByteWriter out);

    static Condition read(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case Always.KIND -> ALWAYS;
            case Exists.KIND -> new Exists();
            case Absent.KIND -> new Absent();
            case RevisionIn.KIND -> new RevisionIn(revisions(in));
            case RevisionNotIn.KIND -> new RevisionNotIn(revisions(in));
            default -> throw in.malformed("a condition of kind " + kind);
        };
    }

    /** Sorts the revisions, so that equal conditions have equal bytes. */
    private static List<Long> sorted(Set<Long> revisions) {
        return revisions.stream().sorted().toList();
    }

    private static Set<Long> revisions(ByteReader in) {
        List<Long> sorted = in.list(Long.BYTES, ByteReader::number);
        for (int i = 1; i < sorted.size(); i++) {
            in.check(sorted.get(i - 1) < sorted.get(i), "revisions out of order");
        }
        return Set.copyOf(sorted);
    }
}
