package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** Ends a request with a problem. It has no stack trace, since it is an answer and not an error in the program. */
public final class ProblemException extends RuntimeException {
    private final transient Problem problem;
    private final transient Map<String, String> headers;
    private final transient ObjectNode fields;

    /** @param headers of the answer */
    ProblemException(Problem problem, Map<String, String> headers) {
        this(problem, headers, Json.object());
    }

    /** @param fields of the problem, in addition to the usual ones */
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
