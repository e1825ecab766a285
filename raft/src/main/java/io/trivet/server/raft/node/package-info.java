/** Raft as the rest of Trivet sees it, in terms, indexes and addresses. The package {@code jraft} implements it. */
@NullMarked
package io.trivet.server.raft.node;

import org.jspecify.annotations.NullMarked;
