package io.trivet.server.http.connection;

import java.time.Duration;

/**
 * What all that clients are sending shares: request bodies, and the messages of streams.
 *
 * @param memory for what has arrived, and is not handled yet
 * @param timeout how long a client may take for one body or message
 */
public record BodyLimits(TransferMemory memory, Duration timeout) {}
