/** Raft in simulated time, and the log that the services get: as much as JRaft promises, and no more. */
@NullMarked
package io.trivet.simulation.raft;

import org.jspecify.annotations.NullMarked;
