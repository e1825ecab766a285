package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.trivet.server.http.message.PartLimit;
import java.io.IOException;

/** Counts the {@linkplain PartLimit parts} of an encoded message, without decoding it. */
final class ProtobufParts {
    /** How many levels of messages a message may contain. It is the limit of protobuf's parser. */
    static final int MAX_DEPTH = 100;

    private final CodedInputStream in;
    private final PartLimit limit;
    private long parts;

    private ProtobufParts(CodedInputStream in, PartLimit limit) {
        this.in = in;
        this.limit = limit;
    }

    /** Stops at the limit, and throws as {@link PartLimit#check} does. */
    static long count(ByteString message, Descriptor type, PartLimit limit) {
        ProtobufParts counter = new ProtobufParts(message.newCodedInput(), limit);
        try {
            counter.countFields(type, 0);
        } catch (IOException e) {
            throw GrpcMessages.unreadable(e);
        }
        return counter.parts;
    }

    private void countFields(Descriptor type, int depth) throws IOException {
        long inLevel = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            int elements = 1;
            if (field != null && hasLength && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                countNested(field.getMessageType(), depth + 1);
            } else if (field != null && hasLength && field.isPackable()) {
                elements = in.readRawVarint32(); // a packed element has at least one byte
                in.skipRawBytes(elements);
            } else {
                in.skipField(tag);
            }
            if (field != null && field.isRepeated()) {
                inLevel += elements;
                parts += elements;
                limit.check(inLevel, parts);
            }
        }
    }

    private void countNested(Descriptor type, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new InvalidProtocolBufferException("it is nested too deeply");
        }
        int outer = in.pushLimit(in.readRawVarint32());
        countFields(type, depth);
        in.popLimit(outer);
    }
}
