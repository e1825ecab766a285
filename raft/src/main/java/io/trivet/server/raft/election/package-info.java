/**
 * Elects a leader as soon as one is missing: at the start, and once the old one has exited or been silent for an election timeout.
 */
@NullMarked
package io.trivet.server.raft.election;

import org.jspecify.annotations.NullMarked;
