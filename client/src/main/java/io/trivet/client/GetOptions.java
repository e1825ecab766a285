package io.trivet.client;

import io.trivet.client.http.Call;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a read of one record. This follows a record by long polling:
 *
 * <pre>{@code
 * KeyValue config = client.get("config/web").orElseThrow();
 * while (true) {
 *     reload(config.text());
 *     KeyValue known = config;
 *     config = client.get("config/web", o -> o.known(known).waitFor(Duration.ofDays(1))).orElseThrow();
 * }
 * }</pre>
 */
public final class GetOptions extends ReadOptions<GetOptions> {
    private @Nullable KeyValue known;
    private Duration wait = Duration.ZERO;

    GetOptions() {}

    @Override
    GetOptions self() {
        return this;
    }

    /**
     * Passes the record that the program has. If it is still current, the call returns it, and the node does not send the value again. The
     * call throws {@link IllegalArgumentException} if it is another key's.
     */
    public GetOptions known(KeyValue record) {
        known = Objects.requireNonNull(record, "record");
        return this;
    }

    /**
     * Waits for at most this time until the {@link #known} record is changed or deleted. Without a known record, it waits until the key has
     * one. The wait does not count toward the timeout.
     */
    public GetOptions waitFor(Duration time) {
        wait = Objects.requireNonNull(time, "time");
        return this;
    }

    @Nullable KeyValue known() {
        return known;
    }

    /** Adds the known record and the wait. */
    void addConditionsTo(Call call) {
        if (known != null) {
            call.header("If-None-Match", "\"" + known.modRevision() + "\"");
            if (known.modified() != null) { // another cluster incarnation may have reused the revision
                call.header("Kv-Modified", known.modified().toString());
            }
        }
        if (!wait.isZero()) {
            call.waitingFor(wait);
        }
    }
}
