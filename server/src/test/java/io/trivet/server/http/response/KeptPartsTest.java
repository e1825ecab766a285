package io.trivet.server.http.response;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.http.response.KeptParts.Encoded;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeptPartsTest {
    private static final int BLOCK = PartMemory.BLOCK_BYTES;

    private final PartMemory memory = new PartMemory(4 * BLOCK);

    @Test
    void when_partsFit_then_theyComeBackUnchanged_andTheirMemoryIsUsedAgain() {
        assertEquals(List.of(BLOCK + 1, 0, 1, BLOCK), takeAll(keep(BLOCK + 1, 0, 1, BLOCK)));
        assertEquals(List.of(4 * BLOCK), takeAll(keep(4 * BLOCK)));
    }

    @Test
    void when_aPartDoesNotFit_then_noLaterOneIsKept() {
        assertEquals(List.of(3 * BLOCK), takeAll(keep(3 * BLOCK, 2 * BLOCK, 1)));
        assertEquals(List.of(), takeAll(keep(4 * BLOCK + 1)), "not even alone");
        assertEquals(List.of(BLOCK, 3 * BLOCK), takeAll(keep(BLOCK, 3 * BLOCK)));
    }

    private KeptParts<Integer> keep(int... lengths) {
        KeptParts<Integer> kept = new KeptParts<>(memory);
        for (int length : lengths) {
            kept.offer(length, () -> bytes(length), length);
        }
        return kept;
    }

    private static List<Integer> takeAll(KeptParts<Integer> kept) {
        List<Integer> lengths = new ArrayList<>();
        for (Encoded<Integer> part = kept.poll(); part != null; part = kept.poll()) {
            assertArrayEquals(bytes(part.nextPosition()), part.bytes());
            lengths.add(part.nextPosition());
        }
        return lengths;
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
