/**
 * A node's data directory: which node it belongs to, whether it may take part in the cluster, and the lock against a
 * second process.
 */
@NullMarked
package io.trivet.server.directory;

import org.jspecify.annotations.NullMarked;
