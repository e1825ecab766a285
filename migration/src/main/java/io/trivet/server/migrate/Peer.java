package io.trivet.server.migrate;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.server.migrate.CallException.Kind;
import io.trivet.server.text.Text;
import io.trivet.server.text.TlsAdvice;
import io.trivet.server.tls.TlsProblem;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One side of a migration, as the command line names it.
 *
 * @param name the side's name in messages
 * @param tls null for the JVM's default
 * @param token supplies that of each call; empty for none
 * @param login null for none
 */
public record Peer(
        String name,
        List<URI> nodes,
        @Nullable SSLContext tls,
        Supplier<String> token,
        @Nullable AuthenticateRequest login) {
    public static final String ETCD = "etcd";
    public static final String TRIVET = "the cluster";

    /**
     * Translates the status of a failed call. If a node is unavailable, the message is only the reason.
     *
     * @param hasResponded whether any node has responded, which shows that the TLS options are right
     */
    CallException explain(Status status, URI node, boolean hasResponded) {
        String text = Text.line(String.valueOf(status.getDescription()).replace("etcdserver: ", ""));
        if (isAboutToken(status) || status.getCode() == Status.Code.PERMISSION_DENIED) {
            String refusal = name + " refuses: " + text;
            return name.equals(ETCD)
                    ? new CallException(Kind.NEEDS_USER, refusal + "; name a user with the role root with --from-user")
                    : new CallException(
                            Kind.NEEDS_TOKEN, refusal + "; name the token of an administrator with --token-file");
        }
        Kind kind = switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL, UNKNOWN -> Kind.UNAVAILABLE;
            case OUT_OF_RANGE -> text.contains("compacted") ? Kind.COMPACTED : Kind.UNAVAILABLE;
            case RESOURCE_EXHAUSTED ->
                text.contains("too many requests")
                        ? Kind.UNAVAILABLE
                        : text.contains("space") ? Kind.REFUSED : Kind.TOO_LARGE;
            case FAILED_PRECONDITION ->
                text.contains("a lease has at most")
                        ? Kind.LEASE_FULL
                        : text.contains("learner") ? Kind.UNAVAILABLE : Kind.REFUSED;
            default -> text.contains("learner") ? Kind.UNAVAILABLE : Kind.REFUSED;
        };
        if (kind == Kind.UNAVAILABLE) {
            return new CallException(kind, reason(status, text, node, hasResponded));
        } else if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return CallException.refused(
                    node + (name.equals(ETCD) ? " does not speak etcd's API v3" : " is no node of Trivet"));
        }
        return new CallException(kind, name + " refuses: " + text);
    }

    /** Whether all its nodes are reached with TLS. */
    boolean isEncrypted() {
        return nodes.stream().allMatch(node -> node.getScheme().equals("https"));
    }

    /** Whether a new login may help. */
    static boolean isAboutToken(Status status) {
        String text = String.valueOf(status.getDescription());
        return status.getCode() == Status.Code.UNAUTHENTICATED
                || text.contains("user name is empty")
                || text.contains("auth store is old");
    }

    private String reason(Status status, String text, URI node, boolean hasResponded) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return TlsProblem.NO_TLS + "; write http:// in place of https://";
            } else if (cause instanceof SSLException refused) {
                return TlsAdvice.of(refused, name.equals(ETCD) ? "--from-" : "--");
            } else if (cause instanceof UnknownHostException) {
                return "its name is not known";
            } else if (cause instanceof ConnectException) {
                return String.valueOf(cause.getMessage())
                        .replaceFirst(": .*", "")
                        .toLowerCase(Locale.ROOT);
            }
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no response in time";
        } else if (status.getCause() == null && !text.contains("Network closed")) {
            return text;
        } else if (hasResponded) {
            return "it closed the connection";
        }
        return "it closed the connection; "
                + (node.getScheme().equals("http")
                        ? "is that the port for clients? If it speaks TLS, write https://"
                        : "it may not speak TLS, or not accept the client certificate");
    }
}
