package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.ClusterSpace;
import io.trivet.server.raft.membership.OwnCondition;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceGateTest implements OwnCondition {
    private static final byte[] KEY = {'k'};
    private static final Command PUT = new Command.Put(KEY, new byte[0], "", Condition.ALWAYS);
    private static final Command DELETE = new Command.Delete(KEY, Condition.ALWAYS);

    @AutoClose
    private TestQueue node;

    private SpaceGate gate;
    private String shortage = "";
    private boolean compactionFreesSpace = true;

    @BeforeEach
    void open(@TempDir Path folder) {
        node = new TestQueue(folder);
        node.elect(TestQueue.SELF);
        gate = new SpaceGate(new ClusterSpace("n1", this, node.leadership), node.store);
    }

    @Override
    public String shortage() {
        return shortage;
    }

    @Override
    public long freeBytes() {
        return 0;
    }

    @Override
    public boolean compactionFreesSpace() {
        return compactionFreesSpace;
    }

    @Override
    public int clusterLevel() {
        return Level.NEWEST;
    }

    @Test
    void when_thereIsNoSpace_then_onlyWhatAddsDataIsRefused() {
        append(new Command.RaiseLevel(2));
        Write known = once("known");
        Outcome before = append(List.of(known)).get(0);
        long entries = node.store.appliedIndex();
        shortage = "full";

        Outcome refusal = new Outcome.OutOfSpace(1, "n1 has no space for more data: full");
        assertEquals(refusal, append(PUT));
        assertEquals(List.of(refusal), append(List.of(once("new"))));
        assertEquals(
                refusal, append(transaction(new Operation.Delete(KEY), new Operation.Add(KEY, 1, Lifetime.FOREVER))));
        assertEquals(entries, node.store.appliedIndex());

        assertEquals(
                List.of(new Outcome.Replayed(1, before), refusal, new Outcome.Deleted(2, true)),
                append(List.of(known, new Write(PUT), new Write(DELETE))));
        assertEquals(2, node.store.compactedRevision(), "what was deleted is forgotten at once");
        assertInstanceOf(Outcome.Transacted.class, append(transaction(new Operation.Delete(KEY))));
        assertInstanceOf(Outcome.Compacted.class, append(new Command.Compact(1)));

        shortage = "";
        assertInstanceOf(Outcome.Written.class, append(PUT));
    }

    @Test
    void when_authenticationIsOn_then_deletionsAreStillCompacted() {
        append(new Command.RaiseLevel(Level.NEWEST));
        append(PUT);
        append(new Command.ChangeAccounts(node.store.accounts().revision(), new AccountChange.Enable(true)));
        shortage = "full";
        append(List.of(new Write(DELETE, TokenVersion.ROOT, null, null)));
        assertEquals(3, node.store.compactedRevision());
    }

    /** A watch can go on from it. */
    @Test
    void when_thereIsNoSpace_then_aShortPastIsKept() {
        append(PUT);
        shortage = "full";
        compactionFreesSpace = false;
        assertEquals(new Outcome.Deleted(2, true), append(DELETE));
        assertEquals(0, node.store.compactedRevision());
    }

    /** The queue would send the deletion again if it were told of the refusal. */
    @Test
    void when_theCompactionAfterAnEntryIsRefused_then_theEntryHasItsOutcomes() {
        append(PUT);
        shortage = "full";
        CompletableFuture<List<Outcome>> outcomes = gate.append(
                List.of(new Write(DELETE)),
                writes -> writes.get(0).command() instanceof Command.Compact
                        ? CompletableFuture.failedFuture(FailureException.noLeader("the leader is changing"))
                        : CompletableFuture.completedFuture(node.apply(writes)));
        assertEquals(List.of(new Outcome.Deleted(2, true)), outcomes.join());
    }

    private Outcome append(Command command) {
        return append(List.of(new Write(command))).get(0);
    }

    private List<Outcome> append(List<Write> writes) {
        return gate.append(writes, passed -> CompletableFuture.completedFuture(node.apply(passed)))
                .join();
    }

    private static Write once(String key) {
        return new Write(PUT, null, new IdempotencyKey(key.getBytes(StandardCharsets.UTF_8), new byte[] {1}), null);
    }

    private static Command transaction(Operation... then) {
        return new Command.Transaction(List.of(), List.of(then), List.of());
    }
}
