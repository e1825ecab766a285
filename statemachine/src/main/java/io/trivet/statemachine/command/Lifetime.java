package io.trivet.statemachine.command;

/** When a written record expires. */
public sealed interface Lifetime {

    /** The record never expires. */
    record Forever() implements Lifetime {}

    /** The record inherits the expiry of the one that it replaces. */
    record Kept() implements Lifetime {}

    /** @param ttlMillis the record's TTL, at least 1 */
    record Ttl(long ttlMillis) implements Lifetime {
        public Ttl {
            Valid.counters(ttlMillis);
        }
    }

    /** The record is attached to a lease. */
    record OfLease(long lease) implements Lifetime {
        public OfLease {
            Valid.counters(lease);
        }
    }

    Lifetime FOREVER = new Forever();
    Lifetime KEPT = new Kept();

    /** The minimum cluster {@link Level} for a write with this lifetime. */
    static int level(Lifetime lifetime) {
        return lifetime instanceof Forever ? Level.OLDEST : Level.EXPIRY;
    }

    /** Writes what {@link #read} reads. */
    static void write(Lifetime lifetime, ByteWriter out) {
        switch (lifetime) {
            case Kept _ -> out.unsignedByte(1);
            case Ttl ttl -> out.unsignedByte(2).number(ttl.ttlMillis());
            case OfLease of -> out.unsignedByte(3).number(of.lease());
            default -> throw new AssertionError(lifetime); // FOREVER is never encoded
        }
    }

    /** Reads a lifetime other than {@link #FOREVER}. */
    static Lifetime read(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case 1 -> KEPT;
            case 2 -> new Ttl(in.counter());
            case 3 -> new OfLease(in.counter());
            default -> throw in.malformed("a lifetime of kind " + kind);
        };
    }
}
