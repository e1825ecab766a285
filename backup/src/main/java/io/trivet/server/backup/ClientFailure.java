package io.trivet.server.backup;

import io.trivet.client.TrivetException;
import io.trivet.client.http.Answer;
import io.trivet.server.text.TlsAdvice;
import java.net.URI;
import java.util.Map;
import javax.net.ssl.SSLException;

/** What the tools say when a call of the Java client fails. Of TLS they know more than the client: which option would help. */
public final class ClientFailure {
    private ClientFailure() {}

    /** What is wrong, and who says so. */
    public static String sentence(TrivetException failure) {
        return failure.silentNodes().isEmpty() ? String.valueOf(failure.getMessage()) : noAnswer(failure.silentNodes());
    }

    /** What is wrong. */
    public static String detail(TrivetException failure) {
        return failure.silentNodes().isEmpty() ? failure.detail() : noAnswer(failure.silentNodes());
    }

    /** Names the nodes that did not answer, each with its reason. */
    public static String noAnswer(Map<URI, Throwable> nodes) {
        return Answer.noAnswer(nodes, ClientFailure::reason);
    }

    private static String reason(Throwable cause) {
        return cause instanceof SSLException refused ? " (" + TlsAdvice.of(refused) + ")" : Answer.reason(cause);
    }
}
