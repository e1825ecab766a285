package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A store whose test sets the clocks and the token of its next entries. */
final class ClockedStore implements AutoCloseable {
    static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 8 << 20);

    final Store store;
    long wallMillis = 1_000;
    long clusterMillis = 1;
    TokenVersion token;

    ClockedStore(Path directory) {
        store = Store.open(directory, "test", OPTIONS);
    }

    Outcome apply(Command command) {
        Proposal proposal = new Proposal(wallMillis, clusterMillis, List.of(new Write(command, token, null, null)));
        ByteBuffer data = ByteBuffer.wrap(ProposalCodec.encode(proposal, store.level()));
        return TestLog.apply(store, List.of(new Entry(store.appliedIndex() + 1, 1, data)))
                .getFirst();
    }

    static Command.Transaction transaction(List<? extends Operation> operations) {
        return new Command.Transaction(List.of(), List.copyOf(operations), List.of());
    }

    @Override
    public void close() {
        store.close();
    }
}
