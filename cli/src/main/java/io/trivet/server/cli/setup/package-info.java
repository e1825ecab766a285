/**
 * {@code bin/trivet setup}: prepares a directory for each server of a cluster, and one for its operator.
 *
 * <p>A run checks everything before its first write. It then writes only what is missing, each file atomically, and the operator's
 * directory first. So a run that was interrupted can be repeated, and no secret is ever replaced.
 */
@NullMarked
package io.trivet.server.cli.setup;

import org.jspecify.annotations.NullMarked;
