package io.trivet.bench.load.watch;

/** Receives the events of a watch, on the event loop thread. */
interface WatchListener {

    /** The watch has begun, and will report all changes after this revision. */
    void begun(long revision);

    /** A key has changed, in this revision. */
    void changed(long revision);

    /** The watch has closed; {@code why} is one sentence. */
    void closed(String why);
}
