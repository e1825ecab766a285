package io.trivet.torture.cluster;

import java.nio.file.Path;
import java.util.Map;

/** A library that a node's process loads before all others, so that it can intercept system calls. */
public interface Preload {

    /** The shared object, for {@code LD_PRELOAD}. */
    Path library();

    /**
     * The environment variables for the library. Called once for each node, before its first start.
     *
     * @param dataDir the data directory of the node, which may not exist yet; files beside it belong to the node too
     */
    Map<String, String> environment(Path dataDir);
}
