package io.trivet.bench.load.watch;

import io.trivet.bench.load.generator.AnswerListener;
import io.trivet.bench.load.generator.Entry;
import java.util.List;

/** Receives the result of a set. A result that no set has is a failure. */
interface SetListener extends AnswerListener {
    @Override
    default void value(byte[] value, long revision) {
        failed("it was a read");
    }

    @Override
    default void page(List<Entry> records) {
        failed("it was a list");
    }

    @Override
    default void missing() {
        failed("missing");
    }

    @Override
    default void conflict() {
        failed("conflict");
    }
}
