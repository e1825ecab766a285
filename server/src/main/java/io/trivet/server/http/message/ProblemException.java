package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** Fails a request with a problem. It has no stack trace, since it is a response and not a bug. */
public final class ProblemException extends RuntimeException {
    private final transient Problem problem;
    private final transient Map<String, String> headers;
    private final transient ObjectNode fields;

    /** @param headers the headers of the response */
    ProblemException(Problem problem, Map<String, String> headers) {
        this(problem, headers, Json.object());
    }

    /** @param fields added to the problem's usual fields */
    ProblemException(Problem problem, Map<String, String> headers, ObjectNode fields) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
        this.headers = headers;
        this.fields = fields;
    }

    Problem problem() {
        return problem;
    }

    Map<String, String> headers() {
        return headers;
    }

    ObjectNode fields() {
        return fields;
    }
}
