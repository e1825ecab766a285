package io.trivet.server.etcdfile;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.trivet.etcd.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Decodes the values of an {@link EtcdFile}. A field of two bytes can become an object, so unknown fields are
 * discarded. Stateless.
 */
final class EtcdRows {
    private EtcdRows() {}

    /** The message may share the row's memory. */
    static <T extends Message> T parse(Parser<T> parser, ByteBuffer row) throws EtcdFileException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(row).newCodedInput();
        in.enableAliasing(true);
        try {
            T message = DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw undecodable();
        }
    }

    /** How many fields a row has, each element of a list being one. */
    static int fields(ByteBuffer row) throws EtcdFileException {
        CodedInputStream in = CodedInputStream.newInstance(row);
        int count = 0;
        try {
            while (!in.isAtEnd() && in.skipField(in.readTag())) {
                count++;
            }
        } catch (IOException e) {
            throw undecodable();
        }
        return count;
    }

    static boolean isTruncated(ByteBuffer row) {
        return row.limit() == BoltReader.MAX_VALUE_BYTES;
    }

    /**
     * Decodes a version. If the row is truncated, the record lacks its value and its lease, and is above
     * {@link RecordLimits#HIGHEST}.
     */
    static EtcdFile.Version version(ByteBuffer row) throws EtcdFileException {
        if (!isTruncated(row)) {
            KeyValue record = parse(KeyValue.parser(), row);
            return new EtcdFile.Version(record, record.getValue().size());
        }
        CodedInputStream in = CodedInputStream.newInstance(row);
        int beforeValue = 0;
        int valueBytes;
        try {
            while (WireFormat.getTagFieldNumber(in.readTag()) != KeyValue.VALUE_FIELD_NUMBER
                    && in.skipField(in.getLastTag())) {
                beforeValue = in.getTotalBytesRead();
            }
            valueBytes = in.readRawVarint32();
        } catch (IOException e) {
            throw undecodable();
        }
        KeyValue record = parse(KeyValue.parser(), row.slice(0, beforeValue));
        if (RecordLimits.HIGHEST.refusal(record, valueBytes) == null) {
            throw undecodable();
        }
        return new EtcdFile.Version(record, valueBytes);
    }

    private static EtcdFileException undecodable() {
        return EtcdFileException.corrupt("a row cannot be decoded");
    }
}
