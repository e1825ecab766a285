package io.trivet.server.http.etcd.rpc;

/**
 * The final status of a call of etcd's API.
 *
 * @param text the message, which etcd's clients compare to recognize the error
 */
public record GrpcStatus(Code code, String text) {
    public static final GrpcStatus OK = new GrpcStatus(Code.OK, "");

    /** The gRPC codes that a server sends, each with its HTTP status in the JSON gateway. */
    public enum Code {
        OK(0, 200),
        UNKNOWN(2, 500),
        INVALID_ARGUMENT(3, 400),
        NOT_FOUND(5, 404),
        PERMISSION_DENIED(7, 403),
        RESOURCE_EXHAUSTED(8, 429),
        FAILED_PRECONDITION(9, 400),
        OUT_OF_RANGE(11, 400),
        UNIMPLEMENTED(12, 501),
        INTERNAL(13, 500),
        UNAVAILABLE(14, 503),
        UNAUTHENTICATED(16, 401);

        private final int number;
        private final int httpStatus;

        Code(int number, int httpStatus) {
            this.number = number;
            this.httpStatus = httpStatus;
        }

        int number() {
            return number;
        }

        int httpStatus() {
            return httpStatus;
        }
    }

    /** The exception that fails a call with this status. */
    public StatusException exception() {
        return new StatusException(this);
    }
}
