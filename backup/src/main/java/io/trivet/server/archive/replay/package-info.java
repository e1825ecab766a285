/**
 * Reads an archive. Each command takes these steps:
 *
 * <ol>
 *   <li>{@code Catalog} lists the names, which reveal the timelines and their ranges. {@code ArchiveView} hides objects that
 *       may come from a copy of the cluster.
 *   <li>{@code Replica} opens a base as a store.
 *   <li>{@code SegmentIterator} reads the log after it, and {@code EntryChain} proves that each segment continues the one before.
 *   <li>The store applies the entries, as a node did.
 * </ol>
 */
@NullMarked
package io.trivet.server.archive.replay;

import org.jspecify.annotations.NullMarked;
