package io.trivet.server.http.connection;

import java.nio.charset.StandardCharsets;

/** Builds complete HTTP/1.1 responses with a problem, for use where there is no exchange. Each announces the connection's close. */
final class RawProblems {
    private RawProblems() {}

    /** @param problem JSON, in ASCII */
    static byte[] badRequest(String problem) {
        return response("400 Bad Request", "", problem);
    }

    /** @param problem JSON, in ASCII */
    static byte[] unavailable(String problem) {
        return response("503 Service Unavailable", "Retry-After: 1\r\n", problem);
    }

    private static byte[] response(String status, String headers, String problem) {
        return ("HTTP/1.1 " + status + "\r\nContent-Type: application/problem+json\r\n" + headers
                        + "Connection: close\r\nContent-Length: " + problem.length() + "\r\n\r\n" + problem)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
