package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.locks.LockList;
import io.trivet.statemachine.locks.LockQuery;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Which locks the store lists, with which holders and waiters. */
@ParameterizedClass(name = "indexed: {0}")
@ValueSource(booleans = {false, true})
class LockListTest {
    private static final Lifetime MINUTE = new Lifetime.Ttl(60_000);
    private static final Command NOTHING_IS_OVER = new Command.Expire(List.of(), List.of());

    @Parameter
    boolean isIndexed;

    @AutoClose
    private Store store;

    private long index;
    private long millis = 10_000;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
        apply(new Command.RaiseLevel(Level.LOCK_INDEX - 1));
        if (isIndexed) {
            apply(new Command.RaiseLevel(Level.LOCK_INDEX));
            apply(NOTHING_IS_OVER);
        }
    }

    @Test
    void when_waitersWouldBePassedOver_then_theyAreLeftOut() {
        apply(new Command.CreateToken("i", "", new byte[] {1}, List.of(), 0, ""));
        TokenVersion token = new TokenVersion("i", index);
        List.of("ann", "silent", "ben").forEach(client -> apply(lock("a", client, MINUTE)));
        apply(new Write(lock("a", "revoked", MINUTE), token, null, null));
        millis += 2_000;
        apply(new Write(lock("a", "revoked", MINUTE), token, null, null));
        List.of("cid", "ben").forEach(client -> apply(lock("a", client, MINUTE)));
        assertEquals("LOCK a: ann, 4 [silent, ben, revoked, cid]", all());
        millis += 1_000;
        apply(new Command.DeleteToken("i"));
        assertEquals("LOCK a: ann, 2 [ben, cid]", all());
        apply(new Command.Delete(key("a"), Condition.ALWAYS));
        assertEquals("LOCK a: ben, 1 [cid]", all());
    }

    @Test
    void when_recordsAreNoLocks_then_onlyThoseWithWaitersAreListed() {
        apply(new Command.GrantLease(0xab, 60_000, "60s"));
        apply(lock("leased", "ann", new Lifetime.OfLease(0xab)));
        put("timed", "", MINUTE);
        put("other-lease/ac", "", new Lifetime.OfLease(0xab));
        put("no-slash-ab", "", new Lifetime.OfLease(0xab));
        put("plain", "record", Lifetime.FOREVER);
        apply(lock("plain", "ben", MINUTE));
        assertEquals("LOCK leased: ann, 0 []; LOCK plain: record, 1 [ben]", all());
    }

    @Test
    void when_keysEndWithTheirLeases_then_theyAreAQueueThatIsSeenWholeOrNotAtAll() {
        for (int lease = 13; lease > 0; lease--) {
            apply(new Command.GrantLease(lease, 60_000, "60s"));
            put("e/" + Long.toHexString(lease), "c" + lease, new Lifetime.OfLease(lease));
        }
        put("m/1", "", new Lifetime.OfLease(1));
        apply(lock("z", "ann", MINUTE));
        String election = "ETCD_ELECTION e: c13, 12 [c12, c11, c10, c9, c8, c7, c6, c5, c4, c3]";
        assertEquals(election + "; ETCD_LOCK m: , 0 []; LOCK z: ann, 0 []", all());
        assertEquals(election, list(KeyRange.ofPrefix(key("e/")), 10, 1_000));
        assertEquals("", list(KeyRange.ofPrefix(key("e/1")), 10, 1_000));
        assertEquals(election + " more", list(KeyRange.ALL, 1, 1_000));
        assertEquals("LOCK z: ann, 0 [] incomplete", list(KeyRange.ALL, 10, 20));
    }

    @Test
    @Tag("gate")
    void when_manyRecordsExpire_then_theListLooksAtNoneOnceAllLocksAreIndexed() {
        apply(new Command.GrantLease(0xab, 60_000, "60s"));
        for (int i = 0; i < 2_500; i++) {
            put("event/" + i, "", i % 2 == 0 ? MINUTE : new Lifetime.OfLease(0xab));
        }
        List.of("early", "gone", "z").forEach(name -> apply(lock(name, "ann", MINUTE)));
        apply(lock("leased", "ben", new Lifetime.OfLease(0xab)));
        put("queue/ab", "", new Lifetime.OfLease(0xab));
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(NOTHING_IS_OVER);
        assertEquals(!isIndexed, list(KeyRange.ALL, 10, 100).endsWith("incomplete"), "after one step of two");
        apply(new Command.Delete(key("gone"), Condition.ALWAYS));
        apply(lock("late", "cid", new Lifetime.Ttl(30_000))); // due before all that the first step has passed
        String all = all(100_000);
        apply(NOTHING_IS_OVER);
        assertEquals(
                "LOCK early: ann, 0 []; LOCK late: cid, 0 []; LOCK leased: ben, 0 []; ETCD_LOCK queue: , 0 [];"
                        + " LOCK z: ann, 0 []",
                all);
        assertEquals(all, all(100));
        assertEquals("LOCK early: ann, 0 [] more", list(KeyRange.ALL, 1, 25));
        store.view(StoreView::audit);
    }

    private String all(long maxRows) {
        return list(KeyRange.ALL, 10, maxRows);
    }

    private static Command lock(String name, String client, Lifetime lifetime) {
        return new Command.Lock(key(name), new LockRequest(key(client), key(client), "", lifetime, ""), true);
    }

    private void put(String name, String value, Lifetime lifetime) {
        apply(new Command.Put(key(name), key(value), "", Condition.ALWAYS, lifetime));
    }

    private void apply(Command command) {
        apply(new Write(command));
    }

    private void apply(Write write) {
        byte[] proposal = ProposalCodec.encode(new Proposal(millis, millis, List.of(write)));
        TestLog.apply(store, List.of(new Entry(++index, 1, ByteBuffer.wrap(proposal))));
    }

    private String all() {
        return list(KeyRange.ALL, 10, 1_000);
    }

    private String list(KeyRange readable, int limit, long maxRows) {
        LockList list = store.view(view -> view.locks(new LockQuery(KeyRange.ALL, List.of(readable), limit, maxRows)));
        return list.locks().stream().map(LockListTest::text).collect(Collectors.joining("; "))
                + (list.more() ? " more" : "")
                + (list.isComplete() ? "" : " incomplete");
    }

    private static String text(LockList.Lock lock) {
        List<String> waiters = lock.waiters().stream()
                .map(waiter -> new String(waiter.value(), UTF_8))
                .toList();
        return lock.kind() + " " + new String(lock.name(), UTF_8) + ": "
                + new String(lock.holder().value(), UTF_8) + ", " + lock.waiting() + " " + waiters;
    }
}
