package io.trivet.statemachine.changes;

import java.util.function.Predicate;

/**
 * Which changes to read.
 *
 * @param revision the first revision
 * @param ordinal the first change of that revision
 * @param keys the keys whose changes are wanted
 * @param maxRevisions the maximum number of revisions with changes in a page
 * @param maxBytes a page ends with the change that brings its keys and records to this size
 */
public record ChangesRequest(long revision, int ordinal, Predicate<byte[]> keys, int maxRevisions, long maxBytes) {}
