package io.trivet.server.cli.training;

import java.io.IOException;

/**
 * What one client does during the training run. The JIT compiler leaves out each branch that the run has not taken, and
 * has to compile again when a node takes it. So a workload varies its requests as real clients do: sizes, options,
 * conflicts and missing keys.
 */
interface Workload {
    /** How long a client waits for a response. */
    int TIMEOUT_MILLIS = 20_000;

    /**
     * Sends a few hundred requests, spread over all nodes, and deletes the keys with its prefix.
     *
     * @param prefix ends with a slash; no other pass has it
     * @throws IOException if a request gets no response, or not the expected one
     */
    void pass(String prefix) throws IOException;
}
