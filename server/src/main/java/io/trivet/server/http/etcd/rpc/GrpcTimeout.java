package io.trivet.server.http.etcd.rpc;

import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.message.Request;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a gRPC client's timeout from {@code grpc-timeout}. Stateless. */
public final class GrpcTimeout {
    public static final String HEADER = "grpc-timeout";

    private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,8})([HMSmun])");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "H", ChronoUnit.HOURS,
            "M", ChronoUnit.MINUTES,
            "S", ChronoUnit.SECONDS,
            "m", ChronoUnit.MILLIS,
            "u", ChronoUnit.MICROS,
            "n", ChronoUnit.NANOS);

    private GrpcTimeout() {}

    static @Nullable Duration of(Request request) {
        return parse(request.header(HEADER), request.limits());
    }

    /** The client's timeout, capped at this node's maximum; null if it has sent none. */
    public static @Nullable Duration parse(@Nullable String text, Limits limits) {
        Matcher timeout = TIMEOUT.matcher(text == null ? "" : text);
        if (!timeout.matches()) {
            return null;
        }
        Duration requested = Duration.of(Long.parseLong(timeout.group(1)), UNITS.get(timeout.group(2)));
        Duration max = limits.maxTimeout();
        return requested.compareTo(max) < 0 ? requested : max;
    }
}
