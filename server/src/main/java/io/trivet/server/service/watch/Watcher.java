package io.trivet.server.service.watch;

import java.util.function.BooleanSupplier;

/**
 * The client of a watch.
 *
 * @param allowed whether it may still watch; asked again and again, on any thread
 * @param ownsConnection whether the watch keeps a connection from all other use, as over HTTP/1
 */
public record Watcher(BooleanSupplier allowed, boolean ownsConnection) {}
