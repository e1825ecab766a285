package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.util.CRC64;
import com.alipay.sofa.jraft.util.CrcUtil;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SlicedCrc64Test {
    /** The check value of the catalogue of CRC algorithms. */
    @Test
    void when_jraftUsesIt_then_itIsEcma182() {
        SlicedCrc64.useOnThisThread();
        for (int twice = 0; twice < 2; twice++) {
            assertEquals(0x6c40df5f0b497347L, CrcUtil.crc64("123456789".getBytes(StandardCharsets.US_ASCII)));
        }
    }

    @Test
    void when_bytesComeInAnyParts_then_theChecksumIsJRafts() {
        Random random = new Random(1);
        byte[] bytes = new byte[1_000];
        random.nextBytes(bytes);
        CRC64 theirs = new CRC64();
        CRC64 ours = new SlicedCrc64();
        for (int length = 0; length < 200; length++) {
            int offset = random.nextInt(bytes.length - length);
            theirs.update(bytes, offset, length);
            ours.update(bytes, offset, length);
            assertEquals(theirs.getValue(), ours.getValue(), "length " + length);
        }
    }
}
