package io.trivet.server;

/** Measures the heap of the JVM in which a node runs. */
@FunctionalInterface
public interface Heap {
    /** For a node that shares its JVM: the heap's use then says nothing about the node's clients. */
    Heap UNMEASURED = listener -> {};

    /** Receives the result of each collection of the whole heap. */
    @FunctionalInterface
    interface Listener {
        /** May be called on any thread, and must not block. */
        void collected(boolean isNearlyFull);
    }

    /** Sets the listener. While the heap is nearly full, it is measured again every few seconds. */
    void measure(Listener listener);
}
