package io.trivet.bench.load.watch;

import io.trivet.bench.load.generator.AnswerListener;
import io.trivet.bench.load.generator.Connection;
import java.util.function.BiConsumer;

/**
 * A connection that reports when each acknowledged set was sent.
 *
 * @param acknowledged receives its revision, and {@link System#nanoTime} of that moment
 */
record TimedSets(Connection connection, BiConsumer<Long, Long> acknowledged) implements Connection {
    @Override
    public void set(byte[] key, byte[] value, AnswerListener listener) {
        long sentAt = System.nanoTime();
        connection.set(key, value, new SetListener() {
            @Override
            public void written(long revision) {
                acknowledged.accept(revision, sentAt);
                listener.written(revision);
            }

            @Override
            public void failed(String code) {
                listener.failed(code);
            }
        });
    }

    @Override
    public void get(byte[] key, AnswerListener listener) {
        connection.get(key, listener);
    }

    @Override
    public void compareAndSet(byte[] key, byte[] value, long revision, AnswerListener listener) {
        throw new UnsupportedOperationException("only sets are timed");
    }

    @Override
    public void abandon() {
        connection.abandon();
    }

    @Override
    public void close() {
        connection.close();
    }
}
