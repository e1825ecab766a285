package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a lease records of a configured root token. Entries of earlier levels replay to the rows that they had. */
class RootLeaseTest {
    private static final long LEASE = 7;
    private static final Command ATTACH =
            new Command.Put(TestLog.key("k"), new byte[0], "", Condition.ALWAYS, new Lifetime.OfLease(LEASE));

    @ParameterizedTest
    @CsvSource({(Level.ROOT_LEASES - 1) + ", '', ''", Level.ROOT_LEASES + ", *, root"})
    void when_rootGrantsAndUsesALease_then_itsRowTellsFromItsLevelOn(
            int level, String granted, String used, @TempDir Path folder) {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            apply(store, new Command.RaiseLevel(level), null);
            apply(store, new Command.GrantLease(LEASE, 60_000, "60s"), TokenVersion.ROOT);
            assertEquals(granted, token(store));

            apply(store, ATTACH, null);
            assertEquals(granted, token(store));

            apply(store, ATTACH, TokenVersion.ROOT);
            assertEquals(used, token(store));
        }
    }

    private static void apply(Store store, Command command, @Nullable TokenVersion token) {
        Proposal proposal = new Proposal(0, 0, List.of(new Write(command, token, null, null)));
        byte[] data = ProposalCodec.encode(proposal, store.level());
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(data))));
    }

    private static String token(Store store) {
        return store.view(view -> view.lease(LEASE)).token();
    }
}
