package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages as JSON, in the form that etcd's gateway reads and writes: bytes in base64, and long numbers as text. Stateless. */
public final class GatewayJson {
    private static final ObjectReader READER = JsonObject.mapper(Long.MAX_VALUE).readerFor(JsonNode.class);
    private static final JsonFormat.Parser PARSER = JsonFormat.parser();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private GatewayJson() {}

    /** Reads the message of a body; an empty body is a message without fields. */
    static <M extends Message> M message(byte[] body, M prototype) {
        List<M> all = messages(body, prototype);
        if (all.size() > 1) {
            throw malformed("there is more than one message");
        }
        return all.isEmpty() ? prototype : all.get(0);
    }

    /** Reads a sequence of messages. */
    static <M extends Message> List<M> messages(byte[] body, M prototype) {
        List<M> all = new ArrayList<>();
        try (MappingIterator<JsonNode> values = READER.readValues(body)) {
            while (values.hasNextValue()) {
                Message.Builder message = prototype.newBuilderForType();
                JsonNode json = values.nextValue();
                GatewayFields.prepare(json, prototype.getDescriptorForType());
                PARSER.merge(json.toString(), message);
                @SuppressWarnings("unchecked")
                M whole = (M) message.build();
                all.add(whole);
            }
            return all;
        } catch (JsonProcessingException e) {
            throw malformed(e.getOriginalMessage());
        } catch (InvalidProtocolBufferException e) {
            // The base64 decoder throws exactly this class; a malformed number throws a subclass.
            boolean isOfBase64 = e.getCause() != null && e.getCause().getClass() == IllegalArgumentException.class;
            throw isOfBase64 ? notBase64() : malformed(e.getMessage());
        } catch (IOException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    static StatusException notBase64() {
        return malformed("keys and values are written in base64");
    }

    static StatusException malformed(@Nullable String why) {
        return new GrpcStatus(Code.INVALID_ARGUMENT, "the body is invalid: " + why).exception();
    }

    public static String text(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e); // only messages within messages of unknown type cannot be written
        }
    }

    /** Encodes a message of a stream as one line. */
    public static byte[] streamed(Message message) {
        return ("{\"result\":" + text(message) + "}\n").getBytes(StandardCharsets.UTF_8);
    }
}
