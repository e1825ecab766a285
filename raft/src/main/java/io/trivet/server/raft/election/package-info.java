/**
 * Elects a leader before the election timeout has passed: at the start, and once the old leader's process has exited.
 */
@NullMarked
package io.trivet.server.raft.election;

import org.jspecify.annotations.NullMarked;
