/** The list of members, its changes, and the voters that follow from it. */
@NullMarked
package io.trivet.server.raft.membership;

import org.jspecify.annotations.NullMarked;
