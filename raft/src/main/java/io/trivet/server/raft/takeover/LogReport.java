package io.trivet.server.raft.takeover;

import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.List;

/**
 * Where a member's log ends, and what it says about the cluster.
 *
 * @param id the member's name
 * @param instance identifies its data directory
 * @param peer its name in JRaft's configuration
 * @param voters the voters in its log's last configuration, by their names in JRaft
 * @param oldVoters the previous voters, during a change; otherwise empty
 * @param membership the last membership in its log
 * @param term the latest term that it has seen
 * @param committed the last entry that it knows to be committed
 * @param tail the last entry of each term after that one, oldest first
 * @param revision the revision of its store
 * @param age how long ago its data is known to have been up to date
 * @param hasLeader whether it leads, or is in contact with a leader
 * @param needsTokens whether it asks clients for tokens, or has the user root and so may have missed {@code auth enable}
 * @param shortage why it has no space for more data; empty when it has
 * @param clusterMillis the cluster's time, as it has counted it
 * @param refusesToken whether it knows that the operator's token was revoked or changed, or has expired
 * @param obstacle why it could not restart now, as a takeover requires; empty when it could
 */
record LogReport(
        String id,
        String instance,
        String peer,
        List<String> voters,
        List<String> oldVoters,
        Membership membership,
        long term,
        EntryId committed,
        List<EntryId> tail,
        long revision,
        Duration age,
        boolean hasLeader,
        boolean needsTokens,
        String shortage,
        long clusterMillis,
        boolean refusesToken,
        String obstacle) {

    private static final int VERSION = 1;

    /** The last entry of the log. */
    EntryId last() {
        return tail.isEmpty() ? committed : tail.get(tail.size() - 1);
    }

    /**
     * Whether the log has a committed entry. One leader has appended all entries of a term, so a log that has one of them has those
     * before it (Ongaro's dissertation, 3.5).
     */
    boolean has(EntryId entry) {
        return entry.index() <= committed.index()
                || tail.stream().anyMatch(last -> last.term() == entry.term() && last.index() >= entry.index());
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(1 << 10)
                .unsignedByte(VERSION)
                .text(id)
                .text(instance)
                .text(peer)
                .list(voters, (voter, to) -> to.text(voter))
                .list(oldVoters, (voter, to) -> to.text(voter))
                .bytes(membership.encode())
                .counter(term);
        write(committed, out);
        return out.list(tail, LogReport::write)
                .counter(revision)
                .counter(age.toMillis())
                .bool(hasLeader)
                .bool(needsTokens)
                .text(shortage)
                .counter(clusterMillis)
                .bool(refusesToken)
                .text(obstacle)
                .toBytes();
    }

    private static void write(EntryId entry, ByteWriter out) {
        out.counter(entry.index()).counter(entry.term());
    }

    static LogReport decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, "a member's report on its log");
        in.version(VERSION);
        return new LogReport(
                in.text(),
                in.text(),
                in.text(),
                in.list(Integer.BYTES, ByteReader::text),
                in.list(Integer.BYTES, ByteReader::text),
                Membership.decode(in.bytes()),
                in.counter(),
                entry(in),
                in.list(2 * Long.BYTES, LogReport::entry),
                in.counter(),
                Duration.ofMillis(in.counter()),
                in.bool(),
                in.bool(),
                in.text(),
                in.counter(),
                in.bool(),
                in.text());
    }

    private static EntryId entry(ByteReader in) {
        return new EntryId(in.counter(), in.counter());
    }
}
