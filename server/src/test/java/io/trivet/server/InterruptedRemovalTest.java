package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.log.LogRecord;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.RecordedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Of two voters, n2 is leaving when both crash. n1 is no quorum until it has the configuration without n2. */
@Tag("gate:raft")
class InterruptedRemovalTest extends ChangingCluster {
    private static final String[] BOTH = {"n1", "n2"};

    @BeforeEach
    void stopWithEqualLogs() throws Exception {
        startAll(BOTH);
        await(() -> put("n1", "k", "v").status() < 300);
        stop("n1");
        stop("n2");
        try (SegmentedLog first = log("n1");
                SegmentedLog second = log("n2")) {
            copyTail(first, second);
            copyTail(second, first);
        }
    }

    @Test
    void when_onlyTheLeavingVoterHasTheNewConfiguration_then_itIsElectedToFinishTheChange() throws Exception {
        for (String id : BOTH) {
            append(id, entry -> EntryCodec.configuration(entry, new Voters(addresses("n1"), addresses(BOTH))));
        }
        append("n2", entry -> EntryCodec.configuration(entry, new Voters(addresses("n1"), List.of())));

        start("n1", BOTH);
        start("n2", BOTH);
        await(() -> put("n1", "k", "w").status() == 204);
    }

    @Test
    void when_theLeavingVoterHasAppliedItsRemoval_then_itStaysUntilItsVoteIsTaken() throws Exception {
        try (Store store =
                Store.open(folder.resolve("n2/store"), clusterId, new StoreOptions(1 << 20, 1 << 20, 32 << 20))) {
            Membership before = store.membership();
            Membership after = new Membership(
                    before.index(),
                    List.of(before.member("n1")),
                    List.of(before.member("n2").instance()));
            apply(store, new Command.ChangeMembers(after));
        }

        try (RecordedLog log = new RecordedLog("io.trivet.server.raft.BelongingCheck")) {
            start("n2", BOTH);
            String waits =
                    "n2 knows no leader: cannot connect to " + address("n1").raft();
            await(() -> node("n2").failure().isPresent()
                    || log.events().stream()
                            .anyMatch(line -> line.getFormattedMessage().startsWith(waits)));
        }
        assertEquals(Optional.empty(), node("n2").failure());

        start("n1", BOTH);
        removed("n2");
        await(() -> put("n1", "k", "w").status() == 204);
    }

    /** Appends a command to both logs, and applies it to n2's store. */
    private void apply(Store store, Command command) throws IOException {
        byte[] proposal = ProposalCodec.encode(new Proposal(System.currentTimeMillis(), command));
        append("n1", entry -> EntryCodec.proposal(entry, proposal));
        EntryId id = append("n2", entry -> EntryCodec.proposal(entry, proposal));
        store.apply(List.of(new Entry(id.index(), id.term(), ByteBuffer.wrap(proposal))));
        store.flush();
    }

    private List<NodeConfig.Address> addresses(String... ids) {
        return Stream.of(ids).map(id -> cluster.member(id).raft()).toList();
    }

    private SegmentedLog log(String id) throws IOException {
        return SegmentedLog.open(folder.resolve(id).resolve("raft/log"), (index, kind, data) -> {});
    }

    private static void copyTail(SegmentedLog from, SegmentedLog to) throws IOException {
        while (to.lastIndex() < from.lastIndex()) {
            to.append(List.of(EntryCodec.copy(from.read(to.lastIndex() + 1)).record()));
        }
    }

    /** Appends an entry to a stopped node's log, in the term of its last one. */
    private EntryId append(String id, Function<EntryId, LogRecord> entry) throws IOException {
        try (SegmentedLog log = log(id)) {
            EntryId last = EntryCodec.decode(log.read(log.lastIndex())).id();
            EntryId next = new EntryId(last.index() + 1, last.term());
            log.append(List.of(entry.apply(next)));
            return next;
        }
    }
}
