package io.trivet.server.http;

import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which web pages may call the API. A browser sends whatever request a page asks for, even to a node on the
 * user's own machine, and names the page's site in {@code Origin}. Pages of the node's own site and of the configured
 * sites are allowed. The latter need the CORS protocol, without which a browser does not give them the responses.
 *
 * <p>A node does not know whether a proxy in front of it uses TLS, so its own site is the requested {@code Host} with
 * either scheme.
 *
 * @see <a href="https://fetch.spec.whatwg.org/#http-cors-protocol">the CORS protocol</a>
 */
final class OriginPolicy {
    private static final HttpString REQUEST_METHOD = new HttpString("Access-Control-Request-Method");
    private static final HttpString REQUEST_HEADERS = new HttpString("Access-Control-Request-Headers");
    private static final HttpString ALLOW_ORIGIN = new HttpString("Access-Control-Allow-Origin");
    private static final HttpString EXPOSE_HEADERS = new HttpString("Access-Control-Expose-Headers");
    private static final String METHODS = "GET, HEAD, PUT, POST, DELETE";
    private static final String MAX_AGE_SECONDS = "600";
    private static final Pattern WEB_ORIGIN = Pattern.compile("(https?://).+");

    private final Set<String> allowed;

    /** @param allowed the origins of other sites */
    OriginPolicy(Collection<String> allowed) {
        this.allowed = allowed.stream().map(OriginPolicy::canonical).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Accepts a request, and adds the CORS headers that the browser needs.
     *
     * @throws ProblemException 403 when it comes from a page that may not call this node
     */
    void check(HttpServerExchange exchange) {
        HeaderMap response = exchange.getResponseHeaders();
        if (!allowed.isEmpty()) {
            response.put(Headers.VARY, Headers.ORIGIN_STRING);
        }
        HeaderMap request = exchange.getRequestHeaders();
        if (!request.contains(Headers.ORIGIN)) {
            return;
        }
        String origin = String.join(", ", request.get(Headers.ORIGIN));
        String host = request.getFirst(Headers.HOST);
        if (allowed.contains(canonical(origin))) {
            response.put(ALLOW_ORIGIN, origin);
            exchange.addResponseCommitListener(OriginPolicy::exposeHeaders);
        } else if (!isOwn(origin, host)) {
            throw ErrorResponses.foreignOrigin(origin, host);
        }
    }

    private static void exposeHeaders(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getResponseHeaders();
        headers.put(
                EXPOSE_HEADERS,
                headers.getHeaderNames().stream().map(HttpString::toString).collect(Collectors.joining(", ")));
    }

    private static boolean isOwn(String origin, @Nullable String host) {
        Matcher web = WEB_ORIGIN.matcher(canonical(origin));
        return web.matches() && canonical(web.group(1) + host).equals(web.group());
    }

    /** Returns an origin in lower case, and without the scheme's default port. */
    private static String canonical(String origin) {
        String lower = origin.toLowerCase(Locale.ROOT);
        String port = lower.startsWith("https://") ? ":443" : lower.startsWith("http://") ? ":80" : "";
        return lower.endsWith(port) ? lower.substring(0, lower.length() - port.length()) : lower;
    }

    /** Whether a request is a CORS preflight, with which a browser asks whether a page may send a request. */
    static boolean isPreflight(HttpServerExchange exchange) {
        return exchange.getRequestMethod().equals(Methods.OPTIONS)
                && exchange.getRequestHeaders().contains(REQUEST_METHOD);
    }

    /** Allows a request after a preflight that {@link #check} has accepted. */
    static Response preflight(HttpServerExchange exchange) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Access-Control-Allow-Methods", METHODS);
        headers.put("Access-Control-Max-Age", MAX_AGE_SECONDS);
        String wanted = exchange.getRequestHeaders().getFirst(REQUEST_HEADERS);
        if (wanted != null) {
            headers.put("Access-Control-Allow-Headers", wanted);
        }
        return Response.empty(204, headers);
    }
}
