package io.trivet.torture;

import io.trivet.torture.Step.Kind;
import java.time.Duration;
import java.util.Iterator;
import java.util.stream.LongStream;

/**
 * The endless steps of probes, which make short calls to one node, one after the other. Writing probes show when a node
 * serves. Reading probes read what the others write, and would show how long a node serves outdated data.
 */
final class Probes {

    /** The prefix of all probes' keys. */
    static final String PREFIX = "probe/";

    private static final Duration TIMEOUT = Duration.ofMillis(250);

    private Probes() {}

    /** Writes through a node, always to the same key. */
    static Iterator<Step> writes(int node) {
        return LongStream.iterate(1, taken -> taken + 1)
                .mapToObj(taken -> new Step(Kind.PUT, key(node), node, Long.toString(taken), TIMEOUT))
                .iterator();
    }

    /** Reads the key of each writing probe in turn, through one node. */
    static Iterator<Step> reads(int node, int nodes) {
        return LongStream.iterate(0, taken -> taken + 1)
                .mapToObj(taken -> new Step(Kind.GET, key(taken % nodes), node, "", TIMEOUT))
                .iterator();
    }

    private static String key(long node) {
        return PREFIX + node;
    }
}
