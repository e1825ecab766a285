/** Messages between members, and the connections that carry them. */
@NullMarked
package io.trivet.server.raft.peer;

import org.jspecify.annotations.NullMarked;
