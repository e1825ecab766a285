package io.trivet.client.http;

import io.trivet.client.http.wire.BodyBuffer;
import java.util.function.Consumer;

/** Splits bytes into lines. One thread at a time. */
public final class Lines implements Download.Sink {
    private final Consumer<byte[]> lines;
    private final BodyBuffer line = new BodyBuffer();

    public Lines(Consumer<byte[]> lines) {
        this.lines = lines;
    }

    @Override
    public void accept(byte[] piece) {
        int start = 0;
        for (int i = 0; i < piece.length; i++) {
            if (piece[i] == '\n') {
                line.write(piece, start, i - start);
                start = i + 1;
                lines.accept(line.take());
            }
        }
        line.write(piece, start, piece.length - start);
    }
}
