package io.trivet.simulation.engine;

/** Receives what happens in a run, in its order. */
@FunctionalInterface
public interface Trace {
    /** Discards the trace, for a run of which only the result matters. */
    Trace NONE = (nanos, who, what) -> {};

    void line(long nanos, String who, String what);
}
