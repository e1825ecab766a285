package io.trivet.server.http.etcd.rpc;

/**
 * How a call of etcd's API has ended.
 *
 * @param text by which etcd's clients know what has happened; they compare it
 */
public record GrpcStatus(Code code, String text) {
    public static final GrpcStatus OK = new GrpcStatus(Code.OK, "");

    /** Those codes of gRPC that a server sends, with the HTTP status that goes with them where the API is spoken as JSON. */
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

    /** Ends a call with this status. */
    public StatusException exception() {
        return new StatusException(this);
    }
}
