package io.trivet.server.http.etcd.rpc;

/** Fails a call with a status. It has no stack trace, since it is a response and not a bug. */
public final class StatusException extends RuntimeException {
    private final transient GrpcStatus status;

    public StatusException(GrpcStatus status) {
        super(status.text(), null, false, false);
        this.status = status;
    }

    public GrpcStatus status() {
        return status;
    }
}
