package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;

/**
 * What responses share.
 *
 * @param scheduler has the clock
 * @param patience how long a client may take nothing of an answer
 */
public record AnswerLimits(Scheduler scheduler, Duration patience) {}
