package io.trivet.server.archive.bucket;

import static org.apache.commons.lang3.exception.ExceptionUtils.throwableOfType;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.server.tls.TlsProblem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Translates each class of the SDK's failures into a sentence. The resulting exceptions carry no cause, because its
 * message might quote a secret. Thread-safe.
 */
final class S3Failures {
    /** Error codes that may be transient although their status is below 500. */
    private static final Set<String> TRANSIENT_CODES = Set.of(
            "RequestTimeout",
            "BadDigest",
            "XAmzContentSHA256Mismatch",
            "IncompleteBody",
            "NoSuchUpload",
            "InvalidPart",
            "OperationAborted",
            "IDPCommunicationError",
            "Throttling",
            "KMS.ThrottlingException",
            "QuotaExceeded",
            "XMinioAdminBucketQuotaExceeded");

    private static final String PROXY_NEEDS = "that a proxy forwards all requests, of up to 64 MiB";

    /** What a call does, and the permission that it needs. */
    enum Action {
        WRITE("write", "s3:PutObject, and the --s3-sse and --s3-sse-kms-key-id that the bucket's policy may demand"),
        WRITE_PARTS("write", "kms:Decrypt with SSE-KMS, since an upload above 32 MiB is a multipart upload"),
        READ("read", "s3:GetObject, and kms:Decrypt with SSE-KMS"),
        LIST("list", "s3:ListBucket"),
        DELETE("delete", "s3:DeleteObject, and a bucket that is not write-once"),
        CLEAN("delete the abandoned uploads of", "s3:ListBucketMultipartUploads and s3:AbortMultipartUpload");

        private final String verb;
        private final String needs;

        Action(String verb, String needs) {
            this.verb = verb;
            this.needs = needs;
        }
    }

    private final S3Location location;
    private final String endpoint;
    private final String region;
    private final CredentialSource credentials;
    private final ProxyRoutes proxies;
    private volatile List<String> secrets = List.of();
    private volatile boolean isClosed;

    private record Cause(Kind kind, String text) {}

    /** @param endpoint the server's name in messages */
    S3Failures(S3Location location, String endpoint, String region, CredentialSource credentials, ProxyRoutes proxies) {
        this.location = location;
        this.endpoint = endpoint;
        this.region = region;
        this.credentials = credentials;
        this.proxies = proxies;
    }

    S3Location location() {
        return location;
    }

    void markClosed() {
        isClosed = true;
    }

    /** Whether the bucket is closed or this thread is interrupted, so that its calls can only fail. */
    boolean isStopped() {
        return isClosed || Thread.currentThread().isInterrupted();
    }

    /**
     * Returns the current credentials, and keeps them out of later messages.
     *
     * @throws UncheckedIOException with a {@link BucketException}
     */
    AwsCredentials resolveCredentials() {
        try {
            AwsCredentials keys = credentials.provider().resolveCredentials();
            String token = keys instanceof AwsSessionCredentials session ? session.sessionToken() : "";
            secrets = List.of(token, keys.secretAccessKey(), keys.accessKeyId()); // people swap the last two
            return keys;
        } catch (RuntimeException e) {
            // A token service's text may quote the web identity.
            String text = e instanceof AwsServiceException response ? status(response) : text(e);
            Kind kind = isRefusal(e) ? Kind.REFUSED : Kind.UNAVAILABLE;
            throw new UncheckedIOException(Objects.requireNonNullElse(
                    throwableOfType(e, BucketException.class),
                    new BucketException(
                            kind,
                            "cannot get credentials from " + credentials.name() + proxies.via() + quote(text),
                            null)));
        }
    }

    /**
     * Whether a failure is a response from the server itself. A proxy responds to a wrong host name with 503, but
     * without an S3 error code.
     */
    boolean isFromServer(Exception failure) {
        return failure instanceof AwsServiceException response
                && (proxies.via().isEmpty() || !code(response).isEmpty());
    }

    BucketException of(Action action, String name, Exception failure) {
        BucketException described = throwableOfType(failure, BucketException.class);
        if (isStopped()) {
            return sentence(action, name, new Cause(Kind.UNAVAILABLE, "it was interrupted"));
        } else if (described != null) {
            return described;
        } else if (!(failure instanceof AwsServiceException response)) {
            return sentence(action, name, ofConnection(action, failure));
        } else if (action == Action.READ && code(response).equals("NoSuchKey")) {
            return new BucketException(Kind.MISSING, location.url(name) + " is missing", null);
        } else {
            return sentence(action, name, ofResponse(action, response));
        }
    }

    /** The failure for a successful response that lacks something that every S3 server sends. */
    BucketException notS3(Action action, String name) {
        return sentence(action, name, notS3(Kind.REFUSED, ""));
    }

    private Cause notS3(Kind kind, String detail) {
        return new Cause(
                kind,
                "the response of " + server() + " is not S3's" + detail
                        + "; check the scheme and port of --s3-endpoint, and " + PROXY_NEEDS);
    }

    private BucketException sentence(Action action, String name, Cause cause) {
        return new BucketException(
                cause.kind, "cannot " + action.verb + " " + location.url(name) + ": " + cause.text, null);
    }

    private Cause ofResponse(Action action, AwsServiceException response) {
        int status = response.statusCode();
        String code = code(response);
        String detail = quote(text(response));
        String actualRegion = header(response, "x-amz-bucket-region");
        if (status < 403 && !actualRegion.isEmpty() && !actualRegion.equalsIgnoreCase(region)) {
            return refused("the bucket is in another region than " + region + quote(actualRegion)
                    + "; give it with --s3-region");
        } else if (status / 100 == 3 || code.equals("AuthorizationHeaderMalformed")) {
            return refused(server() + " redirects elsewhere, or rejects the region " + region + detail
                    + "; check --s3-endpoint and --s3-region");
        } else if (status == 407) {
            return refused("the proxy requires a valid user and password for " + server() + "; give them in its URL");
        } else if (code.isEmpty()) {
            return notS3(isRefusal(response) ? Kind.REFUSED : Kind.UNAVAILABLE, detail);
        } else if (!isRefusal(response)) {
            return new Cause(Kind.UNAVAILABLE, server() + " has failed" + detail);
        }
        return refused(
                switch (code) {
                    case "NoSuchBucket" ->
                        server() + " has no bucket " + location.bucket() + "; check its name, or create it";
                    case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                        server() + " rejects the access key ID, the secret access key or the session token of "
                                + credentials.name() + detail;
                    case "AccessDenied" ->
                        "access is denied to the credentials of " + credentials.name() + "; this needs " + action.needs
                                + detail;
                    default -> server() + " refuses it" + detail;
                });
    }

    private Cause ofConnection(Action action, Exception failure) {
        SSLException tls = throwableOfType(failure, SSLException.class);
        String problem = tls == null ? "" : TlsProblem.of(tls);
        if (tls != null && throwableOfType(failure, CertificateException.class) != null) {
            return refused(server() + " is not trusted: " + problem
                    + (problem.equals(TlsProblem.UNKNOWN_CA) ? "; give that CA with --s3-ca" : ""));
        } else if (problem.equals(TlsProblem.NO_TLS)) {
            return refused(server() + " does not speak TLS; if that is intended, begin the endpoint with http://");
        } else if (throwableOfType(failure, XMLStreamException.class) != null
                && throwableOfType(failure, IOException.class) == null) {
            return notS3(Kind.REFUSED, "");
        }
        // A proxy may close the connection before its 413 is read.
        boolean mayBeLimit = (action == Action.WRITE || action == Action.WRITE_PARTS) && isConnectionDropped(failure);
        return new Cause(
                Kind.UNAVAILABLE,
                "the connection to " + server() + " has failed" + quote(text(failure))
                        + (mayBeLimit ? "; check " + PROXY_NEEDS : ""));
    }

    private String server() {
        return endpoint + proxies.via();
    }

    /** Prepares a server's or library's text for a message: one short line in parentheses, with secrets masked. */
    private String quote(String text) {
        String safe = text;
        for (String secret : secrets) {
            safe = secret.length() < 4 ? safe : safe.replace(secret, "***");
        }
        safe = safe.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return " (" + (safe.length() > 300 ? safe.substring(0, 300) + "..." : safe) + ")";
    }

    private static Cause refused(String text) {
        return new Cause(Kind.REFUSED, text);
    }

    /** Whether a server has responded, and retrying the request would not help. */
    static boolean isRefusal(Exception failure) {
        if (!(failure instanceof AwsServiceException response) || TRANSIENT_CODES.contains(code(response))) {
            return false;
        }
        int status = response.statusCode();
        return status == 501 || (status / 100 == 4 && status != 408 && status != 429);
    }

    /** Whether a connection was established and then closed without a response. */
    static boolean isConnectionDropped(Exception failure) {
        return throwableOfType(failure, IOException.class) != null
                && throwableOfType(failure, BucketException.class) == null
                && throwableOfType(failure, ConnectException.class) == null
                && throwableOfType(failure, UnknownHostException.class) == null
                && throwableOfType(failure, InterruptedIOException.class) == null;
    }

    /** The server's error text, or else the message of the innermost cause that has one. It may contain secrets. */
    private static String text(Exception failure) {
        if (failure instanceof AwsServiceException response) {
            String message =
                    code(response).isEmpty() ? null : response.awsErrorDetails().errorMessage();
            return status(response) + (message == null ? "" : ": " + message);
        }
        String text = failure.toString();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            text = Objects.requireNonNullElse(cause.getMessage(), text);
        }
        return text;
    }

    private static String status(AwsServiceException response) {
        return code(response).isEmpty() ? "HTTP status " + response.statusCode() : code(response);
    }

    private static String code(AwsServiceException response) {
        AwsErrorDetails details = response.awsErrorDetails();
        return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
    }

    private static String header(AwsServiceException response, String name) {
        AwsErrorDetails details = response.awsErrorDetails();
        return details == null || details.sdkHttpResponse() == null
                ? ""
                : details.sdkHttpResponse().firstMatchingHeader(name).orElse("");
    }
}
