package io.trivet.server.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeResponse;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DifferenceTest {
    private static final ByteString LONG = ByteString.copyFrom(new byte[1 << 20]);

    /** Pages of any length, until the last, must make one side equal to the other. */
    @Test
    void when_allPagesAreApplied_then_bothSidesAreEqual() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            NavigableMap<ByteString, KeyValue> theirs = records(random);
            NavigableMap<ByteString, KeyValue> ours = records(random);
            for (ByteString start = ByteString.EMPTY; start != null; ) {
                RangeResponse page = page(theirs.tailMap(start, true), random);
                Difference difference = Difference.of(
                        page,
                        page(
                                page.getMore()
                                        ? ours.subMap(
                                                start,
                                                true,
                                                page.getKvs(page.getKvsCount() - 1)
                                                        .getKey(),
                                                true)
                                        : ours.tailMap(start, true),
                                random));
                assertTrue(difference.records().stream().mapToInt(Steps::bytes).sum() < 2 * Steps.BYTES);
                for (KeyValue record : difference.records()) {
                    assertNotEquals(
                            record,
                            record.getVersion() == 0
                                    ? ours.remove(record.getKey())
                                    : ours.put(record.getKey(), record));
                }
                int before = theirs.tailMap(start).size();
                start = difference.next();
                assertEquals(start == null ? 0 : theirs.tailMap(start).size(), before - difference.keys());
            }
            assertTrue(theirs.equals(ours), "seed " + seed);
        }
    }

    private static NavigableMap<ByteString, KeyValue> records(Random random) {
        NavigableMap<ByteString, KeyValue> records = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        for (int i = random.nextInt(30); i > 0; i--) {
            ByteString key = ByteString.copyFrom(
                    Arrays.copyOf(new byte[] {(byte) (random.nextInt(8) * 36)}, 1 + random.nextInt(3)));
            records.put(
                    key,
                    KeyValue.newBuilder()
                            .setKey(key)
                            .setVersion(1 + random.nextInt(2))
                            .setValue(random.nextInt(3) == 0 ? LONG : ByteString.EMPTY)
                            .build());
        }
        return records;
    }

    private static RangeResponse page(NavigableMap<ByteString, KeyValue> range, Random random) {
        int limit = 1 + random.nextInt(20);
        return RangeResponse.newBuilder()
                .addAllKvs(range.values().stream().limit(limit).toList())
                .setMore(range.size() > limit)
                .setCount(range.size())
                .build();
    }
}
