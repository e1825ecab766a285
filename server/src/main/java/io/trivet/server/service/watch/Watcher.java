package io.trivet.server.service.watch;

import java.util.function.BooleanSupplier;

/**
 * The client of a watch.
 *
 * @param allowed whether it may still watch; checked repeatedly, on any thread
 * @param ownsConnection whether the watch has a connection to itself, as over HTTP/1
 */
public record Watcher(BooleanSupplier allowed, boolean ownsConnection) {}
