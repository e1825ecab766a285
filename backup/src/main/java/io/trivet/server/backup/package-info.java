/**
 * Makes, verifies and restores backups from outside a running node. Knows the layout of the data directory, Raft's
 * files and the store.
 */
@NullMarked
package io.trivet.server.backup;

import org.jspecify.annotations.NullMarked;
