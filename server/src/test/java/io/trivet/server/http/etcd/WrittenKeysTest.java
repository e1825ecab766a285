package io.trivet.server.http.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.Allocations;
import io.trivet.server.http.etcd.rpc.StatusException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WrittenKeysTest {

    private static Operation put(String key) {
        return new Operation.Put(key.getBytes(UTF_8), new byte[0], "", Lifetime.FOREVER, Set.of());
    }

    private static Operation delete(String key) {
        return new Operation.Delete(key.getBytes(UTF_8), false);
    }

    private static Operation delete(String start, String end) {
        return new Operation.DeleteRange(new KeyRange(start.getBytes(UTF_8), end.getBytes(UTF_8)), 0, false);
    }

    private static Command.Transaction of(Operation... then) {
        return new Command.Transaction(List.of(), List.of(then), List.of());
    }

    private static Operation nested(Operation... then) {
        return new Operation.Nested(of(then));
    }

    private static void assertDistinct(boolean expected, Operation... then) {
        boolean isDistinct = true;
        try {
            WrittenKeys.requireDistinct(of(then));
        } catch (StatusException e) {
            isDistinct = false;
        }
        assertEquals(expected, isDistinct);
    }

    @Test
    void when_aNestedTransactionWritesAKeyOfAnother_then_itIsRefused_whicheverIsLarger() {
        assertDistinct(false, nested(put("a")), nested(put("a"), put("b")));
        assertDistinct(false, nested(put("a"), put("b")), nested(put("a")));
        assertDistinct(false, delete("b", "d"), nested(put("a"), put("c")));
        assertDistinct(false, delete("b", "d"), delete("x"), nested(put("c")));
        assertDistinct(false, delete("x"), nested(delete("a"), delete("c")), put("x"));
        assertDistinct(false, delete("a"), delete("c"), nested(delete("x")), put("x"));
        assertDistinct(true, delete("b", "d"), nested(put("a"), put("d")));
        assertDistinct(true, delete("b", "d"), delete("x"), nested(put("d")));
    }

    @Test
    void when_bothBranchesPutAKey_then_itCountsOnce() {
        Operation either = new Operation.Nested(
                new Command.Transaction(List.of(), List.of(put("a")), List.of(put("a"), put("b"))));
        assertDistinct(true, either);
        assertDistinct(false, either, put("b"));
    }

    @Test
    void when_aListIsNestedDeeply_then_itCostsLittleMore() {
        Operation[] list = IntStream.range(0, 2_000)
                .mapToObj(i -> i % 2 == 0 ? put("k" + i) : delete("k" + i))
                .toArray(Operation[]::new);
        Operation deep = nested(list);
        for (int level = 0; level < 40; level++) {
            deep = nested(put("level" + level), delete("gone" + level), deep);
        }
        Command.Transaction whole = of(deep);
        long flatBytes = Allocations.of(() -> WrittenKeys.requireDistinct(of(list)));
        long deepBytes = Allocations.of(() -> WrittenKeys.requireDistinct(whole));
        assertTrue(deepBytes < 4 * flatBytes, deepBytes + " bytes against " + flatBytes);
    }
}
