package io.trivet.statemachine.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import org.rocksdb.RocksObject;

/** Native objects of RocksDB that are freed together, in reverse order of creation. One thread at a time. */
final class NativeObjects implements AutoCloseable {
    private final Deque<RocksObject> objects = new ArrayDeque<>();

    <T extends RocksObject> T keep(T object) {
        objects.push(object);
        return object;
    }

    @Override
    public void close() {
        while (!objects.isEmpty()) {
            objects.pop().close();
        }
    }
}
