package io.trivet.statemachine.list;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListResult.Item;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilteredRecordsTest {
    /** Key, value, modRevision, createRevision, version. */
    private static final List<String> RECORDS =
            List.of("a z 9 2 4", "b y 8 7 2", "c x 6 5 2", "d w 4 4 1", "e w 3 3 1");

    @ParameterizedTest
    @CsvSource({
        "0, NONE, KEY, 0, 0, 0, 0, a b c d e, false",
        "2, NONE, KEY, 0, 0, 0, 0, a b, true",
        "5, ASCENDING, KEY, 0, 0, 0, 0, a b c d e, false",
        "2, DESCENDING, KEY, 0, 0, 0, 0, e d, true",
        "0, NONE, MOD, 0, 0, 0, 0, e d c b a, false",
        "2, ASCENDING, MOD, 0, 0, 0, 0, e d, true",
        "2, DESCENDING, MOD, 0, 0, 0, 0, a b, true",
        "1, ASCENDING, CREATE, 0, 0, 0, 0, a, true",
        "3, DESCENDING, VERSION, 0, 0, 0, 0, a b c, true",
        "3, ASCENDING, VERSION, 0, 0, 0, 0, d e b, true",
        "3, ASCENDING, VALUE, 0, 0, 0, 0, d e c, true",
        "0, NONE, KEY, 4, 8, 0, 0, b c d, false",
        "1, NONE, KEY, 4, 8, 0, 0, b, true",
        "3, NONE, KEY, 4, 8, 0, 0, b c d, false",
        "0, NONE, KEY, 0, 0, 4, 5, c d, false",
        "1, DESCENDING, MOD, 0, 6, 0, 5, c, true",
    })
    void when_recordsAreSelected_then_theyAreThoseOfEtcd(
            long limit,
            Order order,
            Target target,
            long minMod,
            long maxMod,
            long minCreate,
            long maxCreate,
            String expected,
            boolean more) {
        for (boolean keysOnly : new boolean[] {false, true}) {
            FilteredRecords filtered = select(
                    new RangeFilter(limit, order, target, minMod, maxMod, minCreate, maxCreate, keysOnly, false));
            assertEquals(
                    expected,
                    filtered.items().stream().map(FilteredRecordsTest::key).collect(Collectors.joining(" ")));
            assertEquals(more, filtered.hasMore());
            assertEquals(5, filtered.count(), "all of the range, whatever the limit and the filters");
            assertTrue(filtered.items().stream().allMatch(item -> item.record().value().length == (keysOnly ? 0 : 1)));
        }
    }

    @Test
    void when_onlyTheNumberIsWanted_then_nothingIsKept() {
        FilteredRecords filtered = select(new RangeFilter(2, Order.DESCENDING, Target.MOD, 4, 0, 0, 0, false, true));
        assertEquals(List.of(), filtered.items());
        assertEquals(5, filtered.count());
        assertEquals(0, filtered.bytes());
    }

    @Test
    void when_theLimitIsReached_then_itHoldsNoMoreThanThat() {
        FilteredRecords sorted = select(new RangeFilter(1, Order.DESCENDING, Target.CREATE, 0, 0, 0, 0, false, false));
        FilteredRecords first = select(new RangeFilter(1, Order.NONE, Target.KEY, 0, 0, 0, 0, false, false));
        assertEquals(first.bytes(), sorted.bytes());
        assertEquals(Detail.RECORD, sorted.detail());
        assertEquals(Detail.COUNT, first.detail(), "the others need only be counted");
    }

    private static FilteredRecords select(RangeFilter filter) {
        FilteredRecords filtered = new FilteredRecords(filter);
        List<String> records = new ArrayList<>(RECORDS);
        if (filtered.isReverse()) {
            Collections.reverse(records);
        }
        for (String text : records) {
            String[] parts = text.split(" ");
            filtered.add(
                    bytes(parts[0]),
                    new KeyRecord(
                            Long.parseLong(parts[2]),
                            Long.parseLong(parts[3]),
                            Long.parseLong(parts[4]),
                            0,
                            0,
                            null,
                            0,
                            null,
                            "",
                            bytes(parts[1])));
        }
        return filtered;
    }

    private static String key(Item item) {
        return new String(item.key(), StandardCharsets.US_ASCII);
    }
}
