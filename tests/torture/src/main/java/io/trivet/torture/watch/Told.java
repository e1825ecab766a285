package io.trivet.torture.watch;

import java.util.List;

/**
 * What one client was told from the first revision to the last.
 *
 * @param prefixes of the keys that it watched; all keys if there is none
 * @param events in the order in which they came
 */
public record Told(List<String> prefixes, List<Event> events) {}
