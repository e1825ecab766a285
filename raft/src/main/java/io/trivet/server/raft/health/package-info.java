/** Watches the disk and the members, acts on their faults, and publishes their metrics. */
@NullMarked
package io.trivet.server.raft.health;

import org.jspecify.annotations.NullMarked;
