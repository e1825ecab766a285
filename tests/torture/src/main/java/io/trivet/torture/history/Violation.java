package io.trivet.torture.history;

/**
 * One reason why a history is not possible with a single correct copy of the data.
 *
 * @param key that it concerns
 * @param revision to look at
 * @param what was violated, in words
 */
record Violation(String key, long revision, String what) {}
