package io.trivet.server.archive.run;

import io.trivet.server.archive.age.Recipients;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has chosen.
 *
 * @param interval the least time between two segments that are not full
 * @param baseEvery the age at which a base gets a successor, if there were writes since
 * @param keep how far back points stay restorable; null for ever
 */
public record Policy(
        Recipients recipients,
        Duration interval,
        Duration baseEvery,
        @Nullable Duration keep) {

    boolean encrypts() {
        return !recipients.isEmpty();
    }
}
