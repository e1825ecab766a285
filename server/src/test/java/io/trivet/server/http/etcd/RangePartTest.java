package io.trivet.server.http.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RangeStreamResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.list.ListResult.Item;
import io.trivet.statemachine.list.ListResult.Row;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The bytes that are written from rows are those that protobuf makes of the objects. */
class RangePartTest {
    private static final int ALL_FLAGS = 31;

    private final Random random = new Random(1);

    @Test
    void when_aRowHasAnyFlagsAndAnyLength_then_itsBytesAreThoseOfProtobuf() {
        for (int flags = 0; flags <= ALL_FLAGS; flags++) {
            for (int length : new int[] {0, 1, 127, 128, 16_383, 16_384, flags == ALL_FLAGS ? 1 << 21 : 90}) {
                byte[] key = bytes(1 + random.nextInt(200));
                KeyRecord record = record(flags, length);
                Found row = new Row(key, RecordCodec.fields(RecordCodec.encode(record)));
                RangeResponse expected = RangeResponse.newBuilder()
                        .addKvs(keyValue(key, record))
                        .addKvs(keyValue(key, record).clearValue())
                        .addKvs(keyValue(key, record))
                        .build();
                requireEqual(expected, new RangePart(List.of(row, row.withoutValue(), new Item(key, record)), null));
            }
        }
    }

    @Test
    void when_aPartIsTheLast_then_itHasTheHeaderFirst_andTheCountLast() {
        ResponseHeader header =
                ResponseHeader.newBuilder().setClusterId(-1).setRevision(7).build();
        byte[] key = bytes(3);
        KeyRecord record = record(0, 5);
        RangeResponse.Builder expected = RangeResponse.newBuilder().setHeader(header);
        requireEqual(expected.build(), new RangePart(List.of(), new RangePart.End(header, false, 0)));
        requireEqual(
                expected.addKvs(keyValue(key, record))
                        .setMore(true)
                        .setCount(300)
                        .build(),
                new RangePart(List.of(new Item(key, record)), new RangePart.End(header, true, 300)));
    }

    private static void requireEqual(RangeResponse expected, RangePart part) {
        assertEquals(expected, part.message());
        assertEquals(expected.getSerializedSize(), part.length());
        assertArrayEquals(expected.toByteArray(), part.fields());
        assertArrayEquals(GrpcMessages.encode(expected), part.overGrpc());
        assertArrayEquals(
                GrpcMessages.encode(RangeStreamResponse.newBuilder()
                        .setRangeResponse(expected)
                        .build()),
                part.inStream());
    }

    private KeyRecord record(int flags, int length) {
        return new KeyRecord(
                number(),
                number(),
                number(),
                (flags & 1) == 0 ? 0 : 3,
                (flags & 2) == 0 ? 0 : number(),
                (flags & 4) == 0 ? null : new ExpiryTime(number(), number()),
                (flags & 8) == 0 ? 0 : number(),
                (flags & 16) == 0 ? null : new KeyRecord.Holder(bytes(9), "10s"),
                random.nextBoolean() ? "" : "text/plain",
                bytes(length));
    }

    private static KeyValue.Builder keyValue(byte[] key, KeyRecord record) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setCreateRevision(record.createRevision())
                .setModRevision(record.modRevision())
                .setVersion(record.version())
                .setValue(ByteString.copyFrom(record.value()))
                .setLease(record.lease());
    }

    /** Positive, and of any length. */
    private long number() {
        return (random.nextLong() >>> (1 + random.nextInt(63))) | 1;
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
