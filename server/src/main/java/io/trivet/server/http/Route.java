package io.trivet.server.http;

import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.message.Endpoint;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Request;
import io.undertow.util.HttpString;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@link Routes}: a {@link #read}, a {@link #write} or an {@link #action}, and then what else the call accepts.
 *
 * @param methods the HTTP methods; HEAD is GET without the body. None for a WebSocket
 * @param path the path, or its beginning when it ends with {@code {key}}
 * @param rule what a token must allow for the call
 * @param parameters the query parameters that the call accepts
 * @param maxBody the largest body, also for a call that ignores it
 * @param headers the write headers that the call accepts, as all others are refused; null for a call that ignores such
 *     headers
 * @param write whether the call changes data, so that its errors say whether it was applied
 * @param endpoint handles the call
 */
record Route(
        Set<String> methods,
        String path,
        Rule rule,
        Set<String> parameters,
        BodyLimit maxBody,
        @Nullable Set<WriteHeader> headers,
        boolean write,
        Endpoint endpoint) {
    private static final String KEY = "{key}";

    /** The limit for a call with a short body, or none. */
    private static final BodyLimit SMALL = BodyLimit.of(4096);

    /** A call that changes nothing. */
    static Route read(String path, Rule rule, Endpoint endpoint) {
        return new Route(Set.of("GET", "HEAD"), path, rule, Set.of(), SMALL, null, false, endpoint);
    }

    /** A call that writes to the log. */
    static Route write(String method, String path, Rule rule, Endpoint endpoint) {
        return new Route(Set.of(method), path, rule, Set.of("timeout"), SMALL, Set.of(), true, endpoint);
    }

    /** A call that has an effect, but does not write to the log. */
    static Route action(String method, String path, Rule rule, Endpoint endpoint) {
        return new Route(Set.of(method), path, rule, Set.of("timeout"), SMALL, Set.of(), false, endpoint);
    }

    /** Returns a copy that is served as a WebSocket. */
    Route overWebSocket() {
        return methods(new String[0]);
    }

    Route methods(String... names) {
        return new Route(Set.of(names), path, rule, parameters, maxBody, headers, write, endpoint);
    }

    /** Returns a copy that accepts these query parameters. */
    Route query(String... names) {
        return new Route(methods, path, rule, Set.of(names), maxBody, headers, write, endpoint);
    }

    Route body(BodyLimit limit) {
        return new Route(methods, path, rule, parameters, limit, headers, write, endpoint);
    }

    /** Returns a copy that refuses a body, which it would otherwise ignore. */
    Route refusingBody() {
        return new Route(methods, path, rule, parameters, maxBody, headers, write, request -> {
            if (request.body().length > 0) {
                throw ErrorResponses.badRequest(
                        "invalid_parameter",
                        request.method() + " " + path + " has no body; parameters go into the query, as with curl -G");
            }
            return endpoint.handle(request);
        });
    }

    /** Returns a copy of a write of data that accepts these headers, and the incarnation as every such write does. */
    Route headers(WriteHeader... accepted) {
        Set<WriteHeader> all = EnumSet.of(WriteHeader.INCARNATION, accepted);
        return new Route(methods, path, rule, parameters, maxBody, all, write, endpoint);
    }

    Route ignoringHeaders() {
        return new Route(methods, path, rule, parameters, maxBody, null, write, endpoint);
    }

    /**
     * Refuses a request with a header that this call does not support, as the client would believe that it was
     * honoured.
     *
     * @throws ProblemException 400 or 415
     */
    void check(Request request) {
        if (headers == null) {
            return;
        }
        for (HttpString name : request.headerNames()) {
            WriteHeader header = WriteHeader.of(name);
            if (header != null && !headers.contains(header)) {
                throw ErrorResponses.badRequest(
                        "unsupported_header",
                        request.method() + " " + path.replace(KEY, "…") + " does not accept " + name + ": "
                                + header.hint());
            }
        }
        // etcd's API stores no raw body, and etcd ignores this header, in which some clients name a charset.
        String encoding = request.header("Content-Encoding");
        if (encoding != null && !encoding.equalsIgnoreCase("identity") && !EtcdApi.has(path)) {
            throw ErrorResponses.unsupportedEncoding(encoding);
        }
    }

    /** Whether the path ends with a key. */
    boolean hasKey() {
        return path.endsWith(KEY);
    }

    /** Whether a raw path begins with the prefix of this route, whose path must end with a key. */
    boolean matches(String rawPath) {
        return rawPath.startsWith(prefix());
    }

    /** The part of a matching raw path that is the key, still encoded. */
    String rawKey(String rawPath) {
        return hasKey() ? rawPath.substring(prefix().length()) : "";
    }

    private String prefix() {
        return path.substring(0, path.length() - KEY.length());
    }
}
