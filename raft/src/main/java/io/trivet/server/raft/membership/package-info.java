/** The members of the cluster, and its leader. */
@NullMarked
package io.trivet.server.raft.membership;

import org.jspecify.annotations.NullMarked;
