/** What this node reports about itself, and learns about the others: role, lag and space. */
@NullMarked
package io.trivet.server.raft.status;

import org.jspecify.annotations.NullMarked;
