package io.trivet.server.backup;

import io.trivet.client.TrivetException;
import io.trivet.client.http.CallResult;
import io.trivet.server.text.TlsAdvice;
import java.net.URI;
import java.util.Map;
import javax.net.ssl.SSLException;

/**
 * The tools' messages for a failed call of the Java client. Unlike the client's own, those for TLS failures name the
 * option that would help.
 */
public final class ClientFailure {
    private ClientFailure() {}

    /** Describes the failure, and names the node that reported it. */
    public static String sentence(TrivetException failure) {
        return failure.silentNodes().isEmpty()
                ? String.valueOf(failure.getMessage())
                : noResponse(failure.silentNodes());
    }

    /** Describes the failure without naming the node that reported it. */
    public static String detail(TrivetException failure) {
        return failure.silentNodes().isEmpty() ? failure.detail() : noResponse(failure.silentNodes());
    }

    /** Names the nodes that did not respond, each with its reason. */
    public static String noResponse(Map<URI, Throwable> nodes) {
        return CallResult.noResponse(nodes, ClientFailure::reason);
    }

    private static String reason(Throwable cause) {
        return cause instanceof SSLException refused
                ? " (" + TlsAdvice.of(refused, "--") + ")"
                : CallResult.reason(cause);
    }
}
