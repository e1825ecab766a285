/**
 * Copies of a store: checkpoints, which have a manifest of digests, and backups, which are a checkpoint in a single
 * file.
 */
@NullMarked
package io.trivet.statemachine.checkpoint;

import org.jspecify.annotations.NullMarked;
