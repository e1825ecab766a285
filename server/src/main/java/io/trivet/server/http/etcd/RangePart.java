package io.trivet.server.http.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RangeStreamResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.statemachine.HeldView.Gap;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.list.ListResult.Unread;
import io.trivet.statemachine.storage.RecordFields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeResponse}, or a part of one. It writes the bytes that protobuf would write for {@link #message}, but
 * straight from the rows, because building a {@link KeyValue} of each record takes longer than reading it.
 */
final class RangePart {
    /** The numbers of all fields are below 16. */
    private static final int TAG_BYTES = 1;

    private final List<Found> records;
    private final @Nullable End end;

    /** The length of each record's {@link KeyValue}. */
    private final int[] lengths;

    private final int length;

    /**
     * How many records are {@link Unread}, and the length of their values. If there are any, only the {@link #outline}
     * can be built.
     */
    private int unread;

    private int unreadBytes;

    /**
     * The fields of a response other than its records.
     *
     * @param more whether the limit has left out some records
     * @param count how many records the range has
     */
    record End(ResponseHeader header, boolean more, long count) {}

    /** @param end null for all but the last part */
    RangePart(List<Found> records, @Nullable End end) {
        this.records = records;
        this.end = end;
        this.lengths = new int[records.size()];
        int sum = end == null ? 0 : length(end);
        for (int i = 0; i < lengths.length; i++) {
            lengths[i] = length(records.get(i));
            sum += withLength(lengths[i]);
            if (records.get(i) instanceof Unread record) {
                unread++;
                unreadBytes += record.valueLength();
            }
        }
        this.length = sum;
    }

    RangeResponse message() {
        RangeResponse.Builder message = RangeResponse.newBuilder();
        records.forEach(found -> message.addKvs(KeyValues.of(found.key(), found.fields())));
        if (end != null) {
            message.setHeader(end.header()).setMore(end.more()).setCount(end.count());
        }
        return message.build();
    }

    /** The encoded size of the fields, in bytes. */
    int length() {
        return length;
    }

    /** Encodes the fields without framing. The fields of all parts, concatenated, form the message. */
    byte[] fields() {
        return write(new byte[length], 0, false);
    }

    int outlineLength() {
        return PartOutline.headBytes(unread) + length - unreadBytes;
    }

    /** The {@link PartOutline} of the {@link #fields}. */
    byte[] outline() {
        List<Gap> gaps = new ArrayList<>(unread);
        for (int i = 0, at = end == null ? 0 : headerLength(end); i < lengths.length; i++) {
            at += withLength(lengths[i]);
            if (records.get(i) instanceof Unread record) { // only the lease follows the value
                gaps.add(new Gap(at - length(record.fields().lease()) - record.valueLength(), record.value()));
            }
        }
        byte[] outline = new byte[outlineLength()];
        PartOutline.writeHead(gaps, outline);
        return write(outline, PartOutline.headBytes(unread), false);
    }

    /** Encodes the part as a complete gRPC message. */
    byte[] overGrpc() {
        return write(GrpcMessages.begin(length, length), GrpcMessages.HEADER_BYTES, false);
    }

    /** Encodes the part as a complete gRPC message, wrapped in a {@link RangeStreamResponse}. */
    byte[] inStream() {
        int outer = withLength(length);
        return write(GrpcMessages.begin(outer, outer), GrpcMessages.HEADER_BYTES, true);
    }

    private byte[] write(byte[] bytes, int start, boolean inStream) {
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, start, bytes.length - start);
        try {
            if (inStream) {
                beginMessage(out, RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER, length);
            }
            if (end != null) {
                out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, end.header());
            }
            for (int i = 0; i < lengths.length; i++) {
                beginMessage(out, RangeResponse.KVS_FIELD_NUMBER, lengths[i]);
                write(out, records.get(i));
            }
            if (end != null) {
                write(out, RangeResponse.MORE_FIELD_NUMBER, end.more() ? 1 : 0);
                write(out, RangeResponse.COUNT_FIELD_NUMBER, end.count());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // there is room for all of it
        }
        out.checkNoSpaceLeft();
        return bytes;
    }

    private static void beginMessage(CodedOutputStream out, int field, int length) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(length);
    }

    private static void write(CodedOutputStream out, Found found) throws IOException {
        RecordFields record = found.fields();
        out.writeByteArray(KeyValue.KEY_FIELD_NUMBER, found.key());
        write(out, KeyValue.CREATE_REVISION_FIELD_NUMBER, record.createRevision());
        write(out, KeyValue.MOD_REVISION_FIELD_NUMBER, record.modRevision());
        write(out, KeyValue.VERSION_FIELD_NUMBER, record.version());
        if (found instanceof Unread) {
            beginMessage(out, KeyValue.VALUE_FIELD_NUMBER, found.valueLength());
        } else if (record.valueLength() > 0) {
            out.writeByteArray(KeyValue.VALUE_FIELD_NUMBER, record.bytes(), record.valueStart(), record.valueLength());
        }
        write(out, KeyValue.LEASE_FIELD_NUMBER, record.lease());
    }

    /** Protobuf leaves out a field that is 0 or empty. */
    private static void write(CodedOutputStream out, int field, long number) throws IOException {
        if (number != 0) {
            out.writeUInt64(field, number);
        }
    }

    private static int length(Found found) {
        RecordFields record = found.fields();
        return withLength(found.key().length)
                + length(record.createRevision())
                + length(record.modRevision())
                + length(record.version())
                + (found.valueLength() > 0 ? withLength(found.valueLength()) : 0)
                + length(record.lease());
    }

    private static int length(End end) {
        return headerLength(end) + length(end.more() ? 1 : 0) + length(end.count());
    }

    private static int headerLength(End end) {
        return withLength(end.header().getSerializedSize());
    }

    private static int length(long number) {
        return number == 0 ? 0 : TAG_BYTES + CodedOutputStream.computeUInt64SizeNoTag(number);
    }

    /** The size of a field with this many bytes of content, including its tag and its length. */
    private static int withLength(int bytes) {
        return TAG_BYTES + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
    }
}
