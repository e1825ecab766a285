/**
 * The replicated log. {@link io.trivet.server.raft.SelfRepair}, {@link io.trivet.server.raft.Admission} and
 * {@link io.trivet.server.raft.RaftStart} are phases of a node's start, and open the packages below:
 *
 * <ol>
 *   <li>{@code jraft}, the adapter, and {@code health},
 *   <li>{@code write}, {@code read}, {@code election}, {@code takeover}, {@code check}, {@code repair}, {@code rejoin} and {@code join},
 *   <li>{@code admin}, {@code status}, {@code membership}, {@code level} and {@code leader},
 *   <li>{@code snapshot}, {@code storage}, {@code peer}, {@code identity} and {@code node}.
 * </ol>
 *
 * <p>Each package depends only on those listed after it. Nothing here depends on HTTP.
 */
@NullMarked
package io.trivet.server.raft;

import org.jspecify.annotations.NullMarked;
