package io.trivet.server.sabotage;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import net.bytebuddy.asm.Advice;

/** Each request keeps 128 KiB until it ends, which flow control does not count. */
public final class UncountedMemory {
    private static final AttachmentKey<byte[]> KEPT = AttachmentKey.create(byte[].class);

    private UncountedMemory() {}

    @Advice.OnMethodEnter
    static void begin(@Advice.Argument(0) HttpServerExchange exchange) {
        keep(exchange);
    }

    public static void keep(HttpServerExchange exchange) {
        exchange.putAttachment(KEPT, new byte[128 << 10]);
    }
}
