/** Faults of a node's process: it is killed, paused, slowed down or restarted, loses the leadership, or has a wrong clock. */
@NullMarked
package io.trivet.torture.fault.process;

import org.jspecify.annotations.NullMarked;
