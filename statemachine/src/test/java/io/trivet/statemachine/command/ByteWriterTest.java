package io.trivet.statemachine.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteWriterTest {
    @Test
    void when_arraysDoNotFitIntoTheBuffer_then_theBytesAreTheSameAtEveryCapacity() {
        byte[] value = new byte[40];
        new Random(1).nextBytes(value);
        byte[] expected = ByteBuffer.allocate(137)
                .put(value)
                .putInt(92)
                .putInt(40)
                .put(value)
                .putInt(44)
                .putInt(40)
                .put(value)
                .put((byte) 7)
                .array();

        for (int capacity = 0; capacity <= expected.length + 1; capacity++) {
            ByteWriter out = new ByteWriter(capacity)
                    .raw(value)
                    .part(outer -> outer.bytes(value).part(inner -> inner.bytes(value)))
                    .unsignedByte(7);

            assertEquals(expected.length, out.size());
            assertArrayEquals(expected, out.toBytes(), "capacity " + capacity);
        }
    }
}
