package io.trivet.server.http.message;

/** How one API reports failures to its clients. */
@FunctionalInterface
public interface ErrorFormat {
    /** @param write whether the request would have changed data */
    Response response(Throwable failure, boolean write);
}
