package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.PartLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages as JSON, in the form that etcd's gateway reads and writes: bytes in base64, and long numbers as text. Stateless. */
public final class GatewayJson {
    private static final JsonMapper MAPPER = JsonObject.mapper(Long.MAX_VALUE);
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    @FunctionalInterface
    private interface Reader<T> {
        T read(GatewayParser message) throws IOException;
    }

    private GatewayJson() {}

    /** Counts the parts of a body's message, without decoding it. Stops at the limit. */
    static long count(byte[] body, Descriptor type, PartLimit limit) {
        return read(body, 1, limit, message -> message.count(type)).stream()
                .findAny()
                .orElse(0L);
    }

    /** Reads the message of a body; an empty body is a message without fields. */
    static <M extends Message> M message(byte[] body, M prototype, PartLimit limit) {
        List<M> one = read(body, 1, limit, message -> message.read(prototype));
        return one.isEmpty() ? prototype : one.getFirst();
    }

    /** Reads the messages of a stream. */
    static <M extends Message> List<M> messages(byte[] body, M prototype) {
        return read(body, Integer.MAX_VALUE, PartLimit.FEW, message -> message.read(prototype));
    }

    /** Reads a sequence of messages, or a list of them: PHP encodes a request without fields as an empty list. */
    private static <T> List<T> read(byte[] body, int maxMessages, PartLimit limit, Reader<T> reader) {
        List<T> all = new ArrayList<>();
        try (JsonParser json = MAPPER.createParser(body)) {
            JsonToken token = json.nextToken() == JsonToken.START_ARRAY ? json.nextToken() : json.currentToken();
            for (; token != null && token != JsonToken.END_ARRAY; token = json.nextToken()) {
                if (all.size() == maxMessages) {
                    throw malformed("there is more than one message");
                }
                all.add(reader.read(new GatewayParser(json, limit)));
            }
            return all;
        } catch (JsonProcessingException e) {
            throw malformed(e.getOriginalMessage());
        } catch (IOException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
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
