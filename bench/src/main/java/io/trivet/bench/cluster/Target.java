package io.trivet.bench.cluster;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Mix;
import java.util.Map;

/** A system to put load on. Closing it stops everything that was started for it. */
public interface Target extends AutoCloseable {

    /**
     * The interfaces of the system, by name, the usual one first.
     *
     * @param linearizable whether reads must show the last acknowledged write; otherwise they show a member's own data
     */
    Map<String, Connector> interfaces(boolean linearizable);

    /** Returns the system's usual interface. */
    default Connector connector(boolean linearizable) {
        return interfaces(linearizable).values().iterator().next();
    }

    /** Whether the system has the calls that a mix needs. */
    default boolean supports(Mix mix) {
        return true;
    }

    /** The processes that were started for it on this machine, by name. */
    Map<String, Long> processes();

    /**
     * Waits until every member serves, for example after its processes were frozen.
     *
     * @throws IllegalStateException when one does not within a minute
     */
    void awaitReady();

    /** Closes the connections that its clients share. */
    default void disconnect() {}

    @Override
    void close();
}
