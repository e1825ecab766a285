/**
 * Finds corruption while a node runs: reads its files ({@link Scrubber}), and compares its replica with the others
 * ({@link ReplicaCheck}).
 */
@NullMarked
package io.trivet.server.raft.check;

import org.jspecify.annotations.NullMarked;
