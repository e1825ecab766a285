/** Elects a leader before the election timeout has passed: at the start, and once the old one's process has ended. */
@NullMarked
package io.trivet.server.raft.election;

import org.jspecify.annotations.NullMarked;
