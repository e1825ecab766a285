package io.trivet.server.service.watch;

import io.trivet.server.flow.Quota;
import java.util.function.BooleanSupplier;

/**
 * The client of a watch.
 *
 * @param allowed whether it may still watch; checked repeatedly, on any thread
 * @param ownsConnection whether the watch has a connection to itself, as over HTTP/1
 * @param memory its connection's part of the quota that watches share with connections, streams and waiters
 */
public record Watcher(BooleanSupplier allowed, boolean ownsConnection, Quota memory) {}
