package io.trivet.server.service;

import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.list.ListResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A page of a list.
 *
 * @param page its records; empty only if nothing follows
 * @param consistency the consistency that the request asked for
 * @param staleness for stale reads, the maximum staleness; null if unknown
 */
public record KvList(
        ListResult.Page page,
        Consistency consistency,
        @Nullable Duration staleness) {}
