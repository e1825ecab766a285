package io.trivet.server.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class QuickGzipTest {
    private static final int MIB = 1 << 20;

    @Test
    void when_randomBytesAreFollowedByZeros_then_itStoresForAWhile_andCompressesAgain() throws IOException {
        Random random = new Random(1);
        byte[] noise = new byte[MIB];
        random.nextBytes(noise);
        byte[] plain = Arrays.copyOf(noise, 8 * MIB);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new QuickGzip(packed)) {
            for (int at = 0; at < plain.length; ) {
                int length = Math.min(plain.length - at, random.nextInt(100_000));
                out.write(plain, at, length);
                at += length;
            }
        }
        assertArrayEquals(plain, new GZIPInputStream(new ByteArrayInputStream(packed.toByteArray())).readAllBytes());
        assertTrue(packed.size() > 2 * MIB && packed.size() < 3 * MIB, packed.size() + " bytes");
    }
}
