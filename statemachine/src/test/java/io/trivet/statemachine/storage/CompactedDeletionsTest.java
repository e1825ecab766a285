package io.trivet.statemachine.storage;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.CompactedDeletions.Deletion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompactedDeletionsTest {
    private static final CompactedDeletions EMPTY = new CompactedDeletions(3, List.of());

    private static List<Deletion> deletions(int count, long revision, IntFunction<String> name) {
        return IntStream.range(0, count)
                .mapToObj(i -> Deletion.of(key(name.apply(i)), revision))
                .toList();
    }

    @Test
    void when_fewKeysWereDeleted_then_eachIsKnownExactly() {
        CompactedDeletions summary = EMPTY.with(List.of(Deletion.of(key("svc/1"), 5), Deletion.of(key("b"), 6)))
                .with(List.of(Deletion.of(key("b"), 8)));

        assertEquals(5, summary.last(KeyRange.ofPrefix(key("svc/"))));
        assertEquals(8, summary.last(KeyRange.ofKey(key("b"))));
        assertEquals(3, summary.last(KeyRange.ofKey(key("svc/10"))));
        assertEquals(3, summary.last(new KeyRange(key("b\0"), key("svc/1"))));
    }

    @Test
    void when_otherPrefixesAreBusyForLong_then_aQuietOneBetweenThemStaysKnown() {
        Random random = new Random(1);
        CompactedDeletions summary = EMPTY.with(
                List.of(Deletion.of(key("/apisix/plugins/1"), 4), Deletion.of(key("/apisix/upstreams/1"), 4)));
        for (int revision = 5; revision < 30; revision++) {
            for (String busy : List.of("jobs/", "/apisix/nodes/", "/apisix/sessions/", "app/")) {
                summary = summary.with(deletions(1_000, revision, i -> busy + new UUID(random.nextLong(), i)));
            }
        }

        assertEquals(3, summary.last(KeyRange.ofPrefix(key("/apisix/routes/"))));
        assertEquals(3, summary.last(KeyRange.ofKey(key("app/config"))));
        assertEquals(4, summary.last(KeyRange.ofPrefix(key("/apisix/plugins/"))));
    }

    /** Few letters make keys prefixes of each other, and many make branches that exceed their share. */
    @ParameterizedTest
    @ValueSource(ints = {2, 5, 256})
    void when_keysAreRandom_then_itStaysBounded_andMissesNone(int letters) {
        Random random = new Random(letters);
        CompactedDeletions summary = EMPTY;
        List<byte[]> deleted = new ArrayList<>();
        for (int step = 0; step < 5; step++) {
            List<Deletion> more = new ArrayList<>();
            for (int i = 0; i < 1_500; i++) {
                byte[] key = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 300 : 16)];
                for (int at = key.length > 100 ? 100 : 0; at < key.length; at++) {
                    key[at] = (byte) (random.nextInt(letters) - 1);
                }
                deleted.add(key);
                more.add(Deletion.of(key, 3L + deleted.size()));
            }
            summary = CompactedDeletions.decode(summary.with(more).encode());
            assertTrue(summary.entries().size() <= CompactedDeletions.MAX_ENTRIES);
        }

        summary.entries().forEach(entry -> assertTrue(entry.key().length <= CompactedDeletions.MAX_KEY_BYTES));
        for (int i = 0; i < deleted.size(); i++) {
            byte[] key = deleted.get(i);
            assertTrue(summary.last(KeyRange.ofKey(key)) >= 4 + i);
            assertTrue(summary.last(KeyRange.ofPrefix(Arrays.copyOf(key, (key.length + 1) / 2))) >= 4 + i);
        }
    }

    /** Replicas of all later releases must merge alike. */
    @Test
    void when_itIsEncoded_then_bytesAreGolden() {
        List<Deletion> crowd = IntStream.range(0, 4 * 256 * 2)
                .mapToObj(i -> Deletion.of(new byte[] {'a', (byte) (i % 2), (byte) (i / 8), (byte) (i % 8)}, 4L + i))
                .toList();
        CompactedDeletions merged = EMPTY.with(crowd);
        assertEquals(1_022, merged.entries().size());

        CompactedDeletions summary =
                EMPTY.with(List.of(Deletion.of(key("b"), 7), merged.entries().get(0)));
        String prefix = "00000003" + "610000" + "01" + "000000000000000a";
        String exact = "00000001" + "62" + "00" + "0000000000000007";
        assertArrayEquals(
                HexFormat.of().parseHex("01" + "0000000000000003" + "00000002" + prefix + exact), summary.encode());
    }
}
