package io.trivet.server.http.page;

import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code /ui/}: the files of the web page, which hold no data. The page calls the API like any other client. */
public final class PageHandler {
    public static final String PATH = "/ui/";

    private static final String INDEX = "index.html";
    private static final List<String> FILES = List.of(
            INDEX,
            "style.css",
            "icon.svg",
            "troubleshooting.md",
            "alerts.js",
            "api.js",
            "bytes.js",
            "changes.js",
            "chart.js",
            "charts.js",
            "cluster.js",
            "compare.js",
            "delete-folder.js",
            "diff.js",
            "difference.js",
            "dom.js",
            "editor.js",
            "focus.js",
            "help.js",
            "history.js",
            "json.js",
            "keys.js",
            "leases.js",
            "lines.js",
            "load.js",
            "locks.js",
            "main.js",
            "markdown.js",
            "notice.js",
            "past.js",
            "pulse.js",
            "record.js",
            "records.js",
            "route.js",
            "search.js",
            "sign-in.js",
            "tokens.js",
            "usage.js",
            "value-field.js",
            "value.js",
            "verdict.js",
            "watch.js",
            "writes.js");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "md", "text/markdown; charset=utf-8",
            "svg", "image/svg+xml");

    /**
     * Headers that let only these files run or load, whatever keys and values hold. Images of values are blobs. Trusted
     * types make a browser refuse to create elements from text.
     */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self'; base-uri 'none'; "
                    + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer");

    /** The responses for all files. They are kept in memory, as the JAR may be replaced while the node runs. */
    private static final Map<String, Response> RESPONSES =
            FILES.stream().collect(Collectors.toUnmodifiableMap(Function.identity(), PageHandler::load));

    private PageHandler() {}

    private static Response load(String file) {
        String type = Objects.requireNonNull(TYPES.get(file.substring(file.lastIndexOf('.') + 1)), file);
        return new Response(
                200, HEADERS, type, Response.ofResource(PATH + file, type).body());
    }

    public static CompletableFuture<Response> index(Request request) {
        return respond(INDEX);
    }

    public static CompletableFuture<Response> file(Request request) {
        return respond(request.keyText());
    }

    private static CompletableFuture<Response> respond(String file) {
        Response response = RESPONSES.get(file);
        if (response == null) {
            throw ErrorResponses.noSuchRoute(PATH + file);
        }
        return CompletableFuture.completedFuture(response);
    }

    /** Redirects {@code /ui}, and a browser's request for {@code /}, to the page; null for all other requests. */
    public static @Nullable Response redirect(HttpServerExchange exchange, String path) {
        boolean redirects = path.equals("/ui") || (path.equals("/") && asksForPage(exchange));
        // A proxy may have put the node below some path, so this is relative.
        return redirects ? Response.empty(302, Map.of("Location", "ui/")) : null;
    }

    private static boolean asksForPage(HttpServerExchange exchange) {
        HeaderValues accept = exchange.getRequestHeaders().get(Headers.ACCEPT);
        return accept != null
                && accept.stream()
                        .anyMatch(types -> types.toLowerCase(Locale.ROOT).contains("text/html"));
    }
}
