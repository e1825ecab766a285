package io.trivet.statemachine.locks;

import io.trivet.statemachine.command.KeyRange;
import java.util.List;

/**
 * Which locks to list.
 *
 * @param names the range of their names
 * @param readable the keys that the client may read
 * @param limit how many locks at most, at least 1
 * @param maxRows how many rows each walk over candidates may pass; the look-up of a record counts as several
 */
public record LockQuery(KeyRange names, List<KeyRange> readable, int limit, long maxRows) {}
