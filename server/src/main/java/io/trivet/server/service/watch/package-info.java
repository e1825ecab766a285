/**
 * Watches: which client receives which changes, from memory or, where that is not enough, from the store.
 *
 * <ol>
 *   <li>{@code WatchService} opens a watch at the node's revision. {@code WatchStart} finds its first revision, and {@code WatchQuota}
 *       admits it.
 *   <li>The client polls its {@code Watch}. If it has asked for the initial state, {@code StoreReads} lists that first, page by page.
 *   <li>With nothing left to poll, the watch asks to join {@code LiveChanges} at its position. It is live if {@code RecentChanges} has
 *       all revisions from there on. Otherwise {@code StoreReads} reads one page for it, and this step repeats.
 *   <li>The apply thread hands its changes to {@code LiveChanges}. On its own thread, that finds a revision's watches in the {@code
 *       WatchIndex}, and adds the same {@code ChangeSet} to each live one.
 *   <li>A watch falls back to step 3 when its client is too slow, a revision is too large, or changes were dropped from memory.
 *   <li>If the store has compacted the position of a watch of etcd's API, {@code Resumptions} tries to prove that the watch misses nothing.
 *   <li>A watch completes at its last revision, or when its client closes it. It fails when it may miss compacted
 *       changes, its token no longer allows it, or the node shuts down. If it requires a leader, it also fails when the
 *       node has had none for too long.
 * </ol>
 *
 * <p>This must hold: a watch delivers each change of its keys once and in order, or it fails; it never skips one. So code that drops a
 * change from memory leaves the watch's position at or before that change, and the store delivers it.
 */
@NullMarked
package io.trivet.server.service.watch;

import org.jspecify.annotations.NullMarked;
