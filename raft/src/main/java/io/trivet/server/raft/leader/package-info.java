/** Which member leads, which should, and how it hands over. */
@NullMarked
package io.trivet.server.raft.leader;

import org.jspecify.annotations.NullMarked;
