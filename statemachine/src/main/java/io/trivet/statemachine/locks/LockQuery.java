package io.trivet.statemachine.locks;

import io.trivet.statemachine.command.KeyRange;
import java.util.List;

/**
 * Which locks to list.
 *
 * @param names the range of their names
 * @param readable the keys that the client may read
 * @param limit the maximum number of locks, at least 1
 * @param maxRows how many rows each walk over candidates may examine; the lookup of a record counts as several
 */
public record LockQuery(KeyRange names, List<KeyRange> readable, int limit, long maxRows) {}
