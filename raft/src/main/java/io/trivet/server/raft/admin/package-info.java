/** Changes of the members and of the leader, as operators and monitors ask for them. */
@NullMarked
package io.trivet.server.raft.admin;

import org.jspecify.annotations.NullMarked;
