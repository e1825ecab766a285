package io.trivet.server.http.v1;

import io.trivet.server.auth.Authorization;
import io.trivet.server.http.access.IncarnationGuard;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.EventIds;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.message.WatchFormat;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchRequest;
import io.trivet.server.service.watch.WatchRequest.Start;
import io.trivet.server.service.watch.WatchService;
import io.trivet.server.service.watch.WatchedKeys;
import io.trivet.server.service.watch.Watcher;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/watch}: streams changes as they happen. */
public final class WatchHandler {
    private static final String EVENTS = "text/event-stream";
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(429, 503, 504);
    private static final byte[] RETRY = "retry: 1000\n\n".getBytes(StandardCharsets.US_ASCII);

    /** The limit of keys and prefixes per watch. There may be thousands of watches, each with this many. */
    private static final int MAX_KEYS = 1_000;

    private static final Duration MAX_PROGRESS_INTERVAL = Duration.ofSeconds(8);

    private final WatchService watches;
    private final StoreAccess access;
    private final ClusterService cluster;
    private final EventIds ids;
    private final ResponseLimits limits;
    private final Duration progressInterval;

    public WatchHandler(Services services, ResponseLimits limits) {
        this.watches = services.watches();
        this.access = services.access();
        this.cluster = services.cluster();
        this.ids = new EventIds(cluster);
        this.limits = limits;
        Duration half = limits.idleTimeout().dividedBy(2);
        this.progressInterval = half.compareTo(MAX_PROGRESS_INTERVAL) < 0 ? half : MAX_PROGRESS_INTERVAL;
    }

    public CompletableFuture<Response> get(Request request) {
        Parameters parameters = request.parameters();
        boolean lines = ListHandler.acceptsLines(request);
        WatchFormat format = new WatchFormat(
                !lines,
                ListHandler.flag(parameters, "previous"),
                !ListHandler.flag(parameters, "keys_only"),
                ids,
                access);
        long limit = parameters.number("limit", 1, Long.MAX_VALUE, Long.MAX_VALUE);
        WatchRequest asked = new WatchRequest(
                keys(request), start(request), revision(request), isWithState(parameters), until(parameters));
        // Without an id, a browser would repeat its "from", to whichever cluster responds then.
        boolean beginsWithId = !lines && asked.start() == Start.AT;
        Watcher watcher =
                new Watcher(request.authorization()::isCurrent, request.ownsConnection(), request.lastingMemory());
        CompletableFuture<Watch> opened = watches.open(asked, watcher, request.linearizable(), request.executor());
        return request.countUntilDone(asked.keys().watchBytes(), opened)
                .thenApply(watch -> new Response(
                        200,
                        Map.of("Kv-Revision", String.valueOf(watch.revision()), "X-Accel-Buffering", "no"),
                        lines ? ListHandler.LINES : EVENTS,
                        new Body.Pushed(exchange -> new WatchStream(
                                        exchange,
                                        watch,
                                        new WatchMessages(watch, format, limit, beginsWithId),
                                        limits,
                                        progressInterval)
                                .start())));
    }

    private static WatchedKeys keys(Request request) {
        Parameters parameters = request.parameters();
        Set<KeyBytes> keys = new LinkedHashSet<>();
        parameters.all("key").forEach(key -> keys.add(new KeyBytes(request.checkedKey(key))));
        Set<KeyBytes> prefixes = new LinkedHashSet<>();
        parameters.all("prefix").forEach(prefix -> prefixes.add(new KeyBytes(prefix)));
        if (keys.size() + prefixes.size() > MAX_KEYS) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    "a watch has at most " + MAX_KEYS + " keys and prefixes; watch a range, or have several watches");
        }
        boolean hasRange = parameters.bytes("start") != null || parameters.bytes("end") != null;
        Authorization authorization = request.authorization();
        parameters.all("key").forEach(key -> authorization.require(Access.READ, KeyRange.ofKey(key)));
        parameters.all("prefix").forEach(prefix -> authorization.require(Access.READ, KeyRange.ofPrefix(prefix)));
        if (keys.isEmpty() && prefixes.isEmpty()) {
            KeyRange range = ListHandler.range(parameters);
            authorization.require(Access.READ, range);
            return new WatchedKeys(keys, prefixes, range);
        } else if (hasRange) {
            throw ErrorResponses.badRequest("conflicting_parameters", "give keys and prefixes, or start and end");
        }
        return new WatchedKeys(keys, prefixes, null);
    }

    /**
     * Where a watch starts. {@code Last-Event-ID} takes precedence, as a browser repeats the whole request when it
     * reconnects.
     */
    private Start start(Request request) {
        String from = request.parameters().text("from");
        if (from != null && isWithState(request.parameters())) {
            throw ErrorResponses.badRequest(
                    "conflicting_parameters", "initial begins with what there is now; it does not go with from");
        } else if (isForeign(request)) {
            return Start.FOREIGN;
        } else if (lastId(request) != null) {
            return Start.BEHIND;
        } else if (from == null) {
            return Start.NOW;
        }
        return from.equals("oldest") ? Start.OLDEST : Start.AT;
    }

    /** Whether the request names another cluster incarnation, in its last id or in {@code Kv-Incarnation}. */
    private boolean isForeign(Request request) {
        EventIds.Id id = lastId(request);
        return Stream.of(id == null ? null : id.incarnation(), request.singleHeader(IncarnationGuard.HEADER))
                .anyMatch(named ->
                        named != null && !named.equals(cluster.incarnation().id()));
    }

    private static EventIds.@Nullable Id lastId(Request request) {
        String id = request.singleHeader("Last-Event-ID");
        return id == null || id.isBlank() ? null : EventIds.parse(id.strip());
    }

    private long revision(Request request) {
        return switch (start(request)) {
            case NOW, OLDEST, FOREIGN -> 0;
            case AT, AT_ANY -> number("from", "oldest", request.parameters().text("from"), 1);
            case BEHIND ->
                number(
                        "Last-Event-ID",
                        null,
                        Objects.requireNonNull(lastId(request)).revision(),
                        0);
        };
    }

    private static boolean isWithState(Parameters parameters) {
        return ListHandler.flag(parameters, "initial");
    }

    private static long until(Parameters parameters) {
        String until = parameters.text("until");
        if (until == null) {
            return Long.MAX_VALUE;
        }
        return until.equals("now") ? WatchRequest.NOW : number("until", "now", until, 1);
    }

    private static long number(String name, @Nullable String word, @Nullable String text, long min) {
        if (text == null || !text.matches("0|[1-9][0-9]{0,17}") || Long.parseLong(text) < min) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    name + " must be a revision, a whole number from " + min + (word == null ? "" : ", or " + word)
                            + ", but is '" + text + "'");
        }
        return Long.parseLong(text);
    }

    /**
     * A browser's {@code EventSource} reconnects by itself, but never after a status other than 200. So a transient
     * error is sent to it as an empty stream.
     */
    public static Response forBrowser(HttpServerExchange exchange, Response response) {
        boolean isTransient = TRANSIENT_STATUSES.contains(response.status());
        return isTransient && acceptsEventsAlone(exchange)
                ? new Response(200, Map.of("X-Accel-Buffering", "no"), EVENTS, RETRY)
                : response;
    }

    private static boolean acceptsEventsAlone(HttpServerExchange exchange) {
        HeaderValues accept = exchange.getRequestHeaders().get(Headers.ACCEPT);
        return accept != null
                && accept.stream()
                        .flatMap(line -> Arrays.stream(line.split(",", -1)))
                        .allMatch(type -> type.strip()
                                .toLowerCase(Locale.ROOT)
                                .split(";", 2)[0]
                                .equals(EVENTS));
    }
}
