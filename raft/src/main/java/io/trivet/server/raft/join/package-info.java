/** How a node forms or joins a cluster, before it takes part in Raft. */
@NullMarked
package io.trivet.server.raft.join;

import org.jspecify.annotations.NullMarked;
