package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Bytes;
import com.google.protobuf.Message;
import io.trivet.server.http.message.Json;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Messages as etcd's gateway writes them: each is a line of JSON. The client's messages come whole: as its body, or over a WebSocket. */
final class GatewayStreamFormat<Q extends Message> implements StreamFormat<Q> {
    private static final byte[] NOTHING = {};

    /** What follows the last element of a message's last field. */
    private static final String END = "]}}\n";

    private final Q prototype;

    /** @param prototype of the client's messages */
    public GatewayStreamFormat(Q prototype) {
        this.prototype = prototype;
    }

    @Override
    public List<Q> decode(ByteBuffer received) {
        byte[] body = new byte[received.remaining()];
        received.get(body);
        return GatewayJson.messages(body, prototype);
    }

    @Override
    public byte[] encode(Message part, boolean isFirst, long rest) {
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
        if (code == GrpcStatus.Code.OK) {
            return NOTHING;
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
        return Json.line(line);
    }
}
