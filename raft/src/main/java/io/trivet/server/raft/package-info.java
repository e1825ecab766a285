/**
 * The replicated log. Only this package and those below it use JRaft.
 *
 * <p>{@link io.trivet.server.raft.RaftService} opens the packages below: {@code write}, {@code read}, {@code election}, {@code takeover},
 * {@code check} and {@code repair}, then
 * {@code membership}, {@code storage} and {@code peer}. Each of them knows only those after it. Nothing here knows
 * HTTP.
 */
@NullMarked
package io.trivet.server.raft;

import org.jspecify.annotations.NullMarked;
