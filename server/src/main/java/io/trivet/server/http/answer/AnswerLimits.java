package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Scheduler;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;

/**
 * What responses share.
 *
 * @param scheduler has the clock
 * @param unread for what clients have not read yet
 * @param patience how long a client may take nothing of an answer
 */
public record AnswerLimits(Scheduler scheduler, ResponseMemory unread, Duration patience) {
    /** For a backup. A node sends one at a time, from one buffer, so cutting it off would free nothing. */
    public static AnswerLimits ofBackup(Scheduler scheduler, Duration patience) {
        return new AnswerLimits(scheduler, new ResponseMemory(scheduler, Integer.MAX_VALUE), patience);
    }

    /** Whether responses queue for a connection whose client has stopped reading. Must be called on its I/O thread. */
    public boolean isClogged(HttpServerExchange exchange) {
        Backlog backlog = Backlog.of(exchange, unread);
        return backlog.hasStalled() && backlog.account.hasWaiting();
    }
}
