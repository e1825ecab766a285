package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Bytes;
import com.google.protobuf.Message;
import io.trivet.server.http.message.Json;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpAttachments;
import io.undertow.util.Headers;
import io.undertow.util.StatusCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Messages as etcd's gateway writes them: each is a line of JSON, and over HTTP/1.1 one chunk, as clients parse chunk
 * by chunk. The client's messages arrive whole: in the request's body, or over a WebSocket.
 */
final class GatewayStreamFormat<Q extends Message> implements StreamFormat<Q> {
    private static final byte[] NOTHING = {};

    /** What follows the last element of a message's last field. */
    private static final String END = "]}}\n";

    private static final byte[] CRLF = {'\r', '\n'};
    private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Q prototype;
    private final boolean isChunked;

    /** @param prototype the default instance of the client's messages */
    GatewayStreamFormat(Q prototype, boolean isChunked) {
        this.prototype = prototype;
        this.isChunked = isChunked;
    }

    /** Must be called before the response begins. Undertow would make a chunk of each write. */
    static <Q extends Message> StreamFormat<Q> inBody(Q prototype, HttpServerExchange exchange) {
        if (exchange.isHttp11()) {
            exchange.getResponseHeaders().put(Headers.TRANSFER_ENCODING, Headers.CHUNKED.toString());
            exchange.putAttachment(HttpAttachments.PRE_CHUNKED_RESPONSE, true);
        }
        return new GatewayStreamFormat<>(prototype, exchange.isHttp11());
    }

    @Override
    public void decode(ByteBuffer received, Consumer<Q> whole) {
        byte[] body = new byte[received.remaining()];
        received.get(body);
        GatewayJson.messages(body, prototype).forEach(whole);
    }

    @Override
    public byte[] encode(Message part, boolean isFirst, long rest) {
        return inChunk(json(part, isFirst, rest), isFirst, rest);
    }

    @Override
    public int elementBytes(Message element) {
        return ",".length() + GatewayJson.text(element).getBytes(StandardCharsets.UTF_8).length;
    }

    private byte[] inChunk(byte[] part, boolean isFirst, long rest) {
        if (!isChunked) {
            return part;
        }
        long length = part.length + (rest == 0 ? 0 : rest + END.length());
        byte[] header = isFirst ? (Long.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII) : NOTHING;
        return Bytes.concat(header, part, rest == 0 ? CRLF : NOTHING);
    }

    private static byte[] json(Message part, boolean isFirst, long rest) {
        byte[] line = GatewayJson.streamed(part);
        if (isFirst && rest == 0) {
            return line;
        }
        int start = isFirst ? 0 : Bytes.indexOf(line, (byte) '[');
        line[start] = isFirst ? line[start] : (byte) ',';
        return Arrays.copyOfRange(line, start, line.length - (rest == 0 ? 0 : END.length()));
    }

    @Override
    public byte[] end(HttpServerExchange exchange, GrpcStatus status) {
        GrpcStatus.Code code = EtcdErrors.codeInJson(status);
        byte[] last = isChunked ? LAST_CHUNK : NOTHING;
        if (code == GrpcStatus.Code.OK) {
            return last;
        }
        if (!exchange.isResponseStarted()) {
            exchange.setStatusCode(code.httpStatus());
            EtcdErrors.holdInJson(exchange, status);
        }
        ObjectNode line = Json.object();
        line.putObject("error")
                .put("grpc_code", code.number())
                .put("http_code", code.httpStatus())
                .put("message", status.text())
                .put("http_status", StatusCodes.getReason(code.httpStatus()));
        return Bytes.concat(inChunk(Json.line(line), true, 0), last);
    }
}
