package io.trivet.server.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Against a model that counts what etcd would do. */
class PagesTest {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int KEYS = 50_000;

    private List<ByteString> keys = List.of();
    private long requests;
    private long walked;

    private int index(ByteString key) {
        int found = Collections.binarySearch(keys, key, ORDER);
        return found < 0 ? -found - 1 : found;
    }

    private RangeResponse range(RangeRequest.Builder request) {
        int end = request.getRangeEnd().equals(EtcdApiReads.ZERO) ? keys.size() : index(request.getRangeEnd());
        List<ByteString> range = keys.subList(index(request.getKey()), end);
        requests++;
        walked += range.size();
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(range.size());
        if (!request.getCountOnly()) {
            assertTrue(request.getLimit() > 0 && request.getLimit() <= Pages.ETCD_KEYS);
            range.stream()
                    .limit(request.getLimit())
                    .forEach(key -> response.addKvs(KeyValue.newBuilder().setKey(key)));
            response.setMore(range.size() > request.getLimit());
        }
        return response.build();
    }

    private List<ByteString> read(ByteString start, ByteString end) throws Exception {
        Pages pages = new Pages(this::range, Pages.ETCD_KEYS);
        List<ByteString> read = new ArrayList<>();
        for (ByteString from = start; from != null; ) {
            RangeResponse page = pages.read(from, end, 1);
            page.getKvsList().forEach(record -> read.add(record.getKey()));
            from = Pages.next(page);
        }
        return read;
    }

    /** Without narrow ranges, etcd would visit each key 780 times. */
    private void requireCheap(IntFunction<ByteString> key) throws Exception {
        keys = IntStream.range(0, KEYS).mapToObj(key).distinct().sorted(ORDER).toList();
        requests = 0;
        walked = 0;
        assertTrue(keys.equals(read(ByteString.EMPTY, null)));
        assertTrue(requests < KEYS / 20 && walked < 100L * KEYS, () -> requests + " requests visit " + walked);
        assertTrue(keys.subList(777, 9_999).equals(read(keys.get(777), keys.get(9_999))));
    }

    @Test
    void when_keysAreText_then_allComeAtALinearCost() throws Exception {
        requireCheap(i -> ByteString.copyFromUtf8("/registry/pods/default/web-" + i));
        for (int group : new int[] {100, 3_000}) {
            requireCheap(i -> ByteString.copyFromUtf8(
                    Integer.toHexString(i / group * 0x9E3779B9) + "/long".repeat(20) + i % group));
        }
    }

    @Test
    void when_keysAreBinary_then_allComeAtALinearCost() throws Exception {
        Random random = new Random(1);
        for (byte[] alphabet : new byte[][] {{0, 1, -1}, {0, 17, 64, 127, -128, -70, -2, -1}}) {
            requireCheap(i -> {
                byte[] key = new byte[1 + random.nextInt(16)];
                for (int at = 0; at < key.length; at++) {
                    key[at] = alphabet[random.nextInt(alphabet.length)];
                }
                return ByteString.copyFrom(key);
            });
        }
    }

    @Test
    void when_thereAreNoKeys_then_onePageIsEmpty() throws Exception {
        assertEquals(List.of(), read(ByteString.EMPTY, null));
    }
}
