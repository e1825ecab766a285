/** The cluster's level: how the leader raises it, and which writes it allows. */
@NullMarked
package io.trivet.server.raft.level;

import org.jspecify.annotations.NullMarked;
