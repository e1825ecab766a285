/** Raft in simulated time, and the log that the services get: with the guarantees of JRaft, and no more. */
@NullMarked
package io.trivet.simulation.raft;

import org.jspecify.annotations.NullMarked;
