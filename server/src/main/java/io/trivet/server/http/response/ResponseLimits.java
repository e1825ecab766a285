package io.trivet.server.http.response;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;

/**
 * The settings that all responses share.
 *
 * @param scheduler supplies the clock
 * @param idleTimeout how long a client may read nothing of a response
 */
public record ResponseLimits(Scheduler scheduler, Duration idleTimeout) {}
