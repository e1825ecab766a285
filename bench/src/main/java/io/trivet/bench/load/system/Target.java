package io.trivet.bench.load.system;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Mix;
import io.trivet.torture.cluster.Signal;
import java.util.Map;

/** A system to put load on. Closing it stops everything that was started for it. */
public interface Target extends AutoCloseable {

    /** Its name in reports. */
    String name();

    /**
     * The interfaces of the system, by name, the usual one first.
     *
     * @param linearizable whether reads must show the last acknowledged write; otherwise they show a member's own data
     */
    Map<String, Connector> interfaces(boolean linearizable);

    /** Its usual interface. */
    default Connector connector(boolean linearizable) {
        return interfaces(linearizable).values().iterator().next();
    }

    /** Whether it can do the calls of a load. */
    default boolean takes(Mix mix) {
        return true;
    }

    /** The processes that were started for it on this machine, by name. */
    Map<String, Long> processes();

    /** Sends a signal to each of these processes. */
    default void send(Signal signal) {
        processes().values().forEach(signal::send);
    }

    /**
     * Waits until every member serves, for example after its processes were frozen.
     *
     * @throws IllegalStateException when one does not within a minute
     */
    void awaitReady();

    @Override
    void close();
}
