/**
 * The operations of a node, with limits and deadlines: linearizable and stale reads, writes, lists, backups, and the
 * cluster.
 *
 * <p>All of them fail with {@link io.trivet.server.failure.FailureException} only. This package knows nothing of HTTP.
 */
@NullMarked
package io.trivet.server.service;

import org.jspecify.annotations.NullMarked;
