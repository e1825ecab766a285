package io.trivet.server.http;

import io.trivet.server.http.message.ErrorResponses;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;

/**
 * Checks the HTTP/1.1 headers that say how a message and a connection end. Undertow understands them only in their
 * usual form.
 */
final class HttpFraming {
    private HttpFraming() {}

    /** @throws io.trivet.server.http.message.ProblemException when the body cannot be decoded */
    static void check(HttpServerExchange exchange) {
        HeaderValues connection = exchange.getRequestHeaders().get(Headers.CONNECTION);
        if (connection != null && names(connection, "close")) {
            exchange.setPersistent(false);
        }
        String encodings = exchange.getRequestHeaders().getLast(Headers.TRANSFER_ENCODING);
        if (encodings != null && !encodings.equalsIgnoreCase("chunked")) {
            exchange.setPersistent(false);
            throw ErrorResponses.transferEncoding(encodings);
        }
    }

    /** Whether a header lists an option. Many clients send the header with each request, so this must be fast. */
    private static boolean names(HeaderValues lists, String option) {
        for (String list : lists) {
            for (String item : list.split(",", -1)) {
                if (item.strip().equalsIgnoreCase(option)) {
                    return true;
                }
            }
        }
        return false;
    }
}
