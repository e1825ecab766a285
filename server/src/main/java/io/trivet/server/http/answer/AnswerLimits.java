package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.http.connection.TransferMemory;
import java.time.Duration;

/**
 * What answers of one kind share.
 *
 * @param scheduler has the clock
 * @param unread for what clients have not read yet
 * @param patience how long a client may take nothing of an answer
 */
public record AnswerLimits(Scheduler scheduler, TransferMemory unread, Duration patience) {
    /** @param unreadBytes how much clients may have left unread, all together */
    public AnswerLimits(Scheduler scheduler, long unreadBytes, Duration patience) {
        this(scheduler, new TransferMemory(scheduler, unreadBytes), patience);
    }
}
