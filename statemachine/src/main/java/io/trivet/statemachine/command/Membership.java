package io.trivet.statemachine.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current and the removed members of the cluster.
 *
 * @param index the log index of the entry that set it; 0 when no entry has yet
 * @param members in the order in which they were added
 * @param removed the instances that have been removed and must never take part again
 */
public record Membership(long index, List<Member> members, List<String> removed) {
    /** The membership of an empty store. */
    public static final Membership NONE = new Membership(0, List.of(), List.of());

    private static final int VERSION = 2;

    /** The version without observers. */
    private static final int VOTERS = 1;

    private static final int MIN_MEMBER_BYTES = 4 * Integer.BYTES;

    public Membership {
        members = List.copyOf(members);
        removed = List.copyOf(removed);
    }

    /** The member of that id, null when there is none. */
    public @Nullable Member member(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Whether the member is listed with an instance other than this one. */
    public boolean hasOtherInstance(String id, String instance) {
        Member listed = member(id);
        return listed != null
                && !listed.instance().isEmpty()
                && !listed.instance().equals(instance);
    }

    /** Whether an instance is a member, or was one. */
    public boolean knows(String instance) {
        return removed.contains(instance)
                || members.stream().anyMatch(member -> member.instance().equals(instance));
    }

    public boolean hasObservers() {
        return members.stream().anyMatch(Member::observer);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(256).unsignedByte(hasObservers() ? VERSION : VOTERS);
        write(out);
        return out.toBytes();
    }

    /** @throws StoreException when the bytes are of a newer format or malformed */
    public static Membership decode(byte[] row) {
        ByteReader in = new ByteReader(row, "the store's list of members");
        Membership membership = read(in, in.version(VERSION) != VOTERS);
        in.end();
        return membership;
    }

    /** Writes the observer flags only if there are observers, because older builds cannot read them. */
    void write(ByteWriter out) {
        boolean hasObservers = hasObservers();
        out.number(index).count(members.size());
        for (Member member : members) {
            out.text(member.id()).text(member.instance()).text(member.raft()).text(member.http());
            if (hasObservers) {
                out.bool(member.observer());
            }
        }
        out.count(removed.size());
        removed.forEach(out::text);
    }

    static Membership read(ByteReader in, boolean hasObservers) {
        long index = in.counter();
        List<Member> members = in.list(
                MIN_MEMBER_BYTES,
                one -> new Member(one.text(), one.text(), one.text(), one.text(), hasObservers && one.bool()));
        return new Membership(index, members, in.list(Integer.BYTES, ByteReader::text));
    }
}
