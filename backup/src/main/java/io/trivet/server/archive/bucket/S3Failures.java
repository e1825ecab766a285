package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.server.tls.TlsProblem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Translates the SDK's failures into sentences that name the cause and the remedy. The resulting exceptions carry no
 * cause, because its message might quote a secret.
 *
 * @param endpoint the server's name in messages
 * @param hasListed whether the endpoint has listed the bucket. If so, it is an S3 server, and any response that is not
 *     S3's comes from a proxy
 */
record S3Failures(
        S3Location location,
        String endpoint,
        String region,
        S3Credentials credentials,
        S3Transport transport,
        AtomicBoolean hasListed) {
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

    private static final Pattern KMS_ACTION = Pattern.compile("kms:(Decrypt|GenerateDataKey)");

    private static final String BODY_LIMIT =
            "limits the size of requests; allow 64 MiB, as with client_max_body_size in nginx";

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

    private record Cause(Kind kind, String text) {}

    private String server() {
        return endpoint + transport.via();
    }

    /**
     * Whether a failure is a response from the server itself. A proxy responds to a wrong host name with 503, but
     * without an S3 error code.
     */
    boolean isFromServer(Exception failure) {
        return failure instanceof AwsServiceException response
                && (transport.route() == null || !code(response).isEmpty());
    }

    BucketException of(Action action, String name, Exception failure) {
        BucketException described = cause(failure, BucketException.class);
        Cause cause;
        if (transport.isStopped()) {
            cause = new Cause(Kind.UNAVAILABLE, "it was interrupted");
        } else if (described != null) {
            return described;
        } else if (failure instanceof AwsServiceException response) {
            if (action == Action.READ && code(response).equals("NoSuchKey")) {
                return new BucketException(Kind.MISSING, location.url(name) + " is missing", null);
            }
            cause = ofResponse(action, response);
        } else {
            cause = ofConnection(action, failure);
        }
        return sentence(action, name, cause);
    }

    /** The failure for a successful response that lacks something that every S3 server sends. */
    BucketException notS3(Action action, String name) {
        return sentence(action, name, notS3("with something else"));
    }

    private Cause notS3(String how) {
        if (hasListed.get()) {
            return refused(ofProxy(how, "sends a page of its own, or removes headers such as ETag"));
        }
        return refused(
                server() + " is not an S3 server, it responds " + how + "; check the scheme and port of --s3-endpoint");
    }

    /** @param cause completes "a proxy" */
    private String ofProxy(String how, String cause) {
        return server() + " has listed the bucket, but now responds " + how + "; usually a proxy " + cause;
    }

    /** What a proxy usually means by a status without an S3 error code. */
    private static String usualCause(int status) {
        return switch (status) {
            case 401, 407 -> "demands credentials of its own";
            case 403 -> "or a firewall blocks this request";
            case 404, 405, 501 -> "does not forward all paths and methods";
            case 408, 504 -> "has reached its timeout";
            case 413 -> BODY_LIMIT;
            case 414, 431 -> "limits the size of URLs or headers";
            case 429 -> "limits the rate of requests";
            case 502, 503 -> "cannot reach the server";
            default -> "has sent that; check its log";
        };
    }

    private BucketException sentence(Action action, String name, Cause cause) {
        return new BucketException(
                cause.kind, "cannot " + action.verb + " " + location.url(name) + ": " + cause.text, null);
    }

    private Cause ofResponse(Action action, AwsServiceException response) {
        int status = response.statusCode();
        String code = code(response);
        String actualRegion = header(response, "x-amz-bucket-region");
        if (status < 403 && !actualRegion.isEmpty() && !actualRegion.equalsIgnoreCase(region)) {
            String name = credentials.quote(actualRegion);
            return refused("the bucket is in the region " + name + ", not " + region + "; give --s3-region " + name);
        } else if (status / 100 == 3) {
            return refused(
                    server() + " redirects elsewhere, which is not followed; check --s3-endpoint and --s3-region");
        }
        String detail = " (" + credentials.quote(text(response)) + ")";
        if (status == 403 && !isFromServer(response)) {
            return refused("access to " + server() + " is denied" + detail);
        }
        return switch (status == 403 && code.isEmpty() && action == Action.READ ? "AccessDenied" : code) {
            case "NoSuchBucket" ->
                refused(server() + " has no bucket " + location.bucket() + "; check its name, or create it");
            case "InvalidAccessKeyId" -> refused(server() + " does not know the access key ID of " + credentials);
            case "SignatureDoesNotMatch" ->
                refused("the secret access key of " + credentials + " is wrong, or a proxy changes the requests to "
                        + server());
            case "ExpiredToken", "TokenRefreshRequired" ->
                refused("the credentials of " + credentials + " have expired; renew them");
            case "InvalidToken", "InvalidTokenId" -> refused("the session token of " + credentials + " is invalid");
            case "RequestTimeTooSkewed" ->
                refused("the clocks of this machine and " + server() + " differ too much; synchronize them");
            case "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion",
                    "InvalidRegionName" ->
                refused(server() + " rejects the region " + region + " or the access key ID; check --s3-region"
                        + detail);
            case "InvalidObjectState" ->
                refused("it is in Glacier or an archive tier; restore it, and check the bucket's lifecycle rules");
            case "AccessDenied" -> {
                Matcher named = KMS_ACTION.matcher(text(response));
                yield refused("access is denied to the credentials of " + credentials + "; this needs "
                        + (named.find() ? named.group() + " on the KMS key" : action.needs) + detail);
            }
            default -> {
                if (code.isEmpty() && hasListed.get()) {
                    yield new Cause(
                            isRefusal(response) ? Kind.REFUSED : Kind.UNAVAILABLE,
                            ofProxy("with the HTTP status " + status, usualCause(status)));
                } else if (!isRefusal(response)) {
                    yield new Cause(Kind.UNAVAILABLE, server() + " has failed" + detail);
                }
                yield code.isEmpty()
                        ? notS3("with the HTTP status " + status)
                        : refused(server() + " refuses it" + detail);
            }
        };
    }

    private Cause ofConnection(Action action, Exception failure) {
        SSLException tls = cause(failure, SSLException.class);
        CertificateException certificate = cause(failure, CertificateException.class);
        String text = credentials.quote(text(failure));
        String reason;
        if (tls != null && certificate != null) {
            String problem = TlsProblem.of(tls);
            return refused(server() + " is not trusted: " + problem
                    + (problem.equals(TlsProblem.UNKNOWN_CA) ? "; give that CA with --s3-ca" : ""));
        } else if (tls != null && text.matches(".*([Uu]nrecognized SSL message|plaintext connection).*")) {
            return refused(server() + " does not speak TLS; if that is intended, begin the endpoint with http://");
        } else if (text.matches("Tunnel failed, got: 40[13]")) {
            return refused("access to " + server() + " is denied (" + text + ")");
        } else if (text.contains("Invalid status line")) {
            return notS3("without plain HTTP");
        } else if (cause(failure, UnresolvedAddressException.class) != null) {
            reason = "cannot be reached: its host name is unknown";
        } else if (cause(failure, HttpConnectTimeoutException.class) != null) {
            reason = "cannot be reached: connecting has timed out";
        } else if (cause(failure, ConnectException.class) != null) {
            reason = "cannot be reached: the connection is refused, or there is no route";
        } else if (cause(failure, HttpTimeoutException.class) != null) {
            reason = "does not respond: " + text;
        } else if (failure instanceof SdkException && text.matches("(?i).*(XML|unmarshall|ParseError).*")) {
            return notS3("with something other than XML");
        } else if (cause(failure, IOException.class) != null) {
            // A proxy may close the connection before its 413 is read.
            boolean mayBeLimit = hasListed.get() && (action == Action.WRITE || action == Action.WRITE_PARTS);
            return new Cause(
                    Kind.UNAVAILABLE,
                    "the transfer with " + server() + " has failed (" + text + ")"
                            + (mayBeLimit ? "; if only large uploads fail, usually a proxy " + BODY_LIMIT : ""));
        } else {
            reason = "cannot be used (" + text + ")";
        }
        boolean isFirstHop =
                cause(failure, ConnectException.class) != null && cause(failure, HttpTimeoutException.class) == null;
        return new Cause(
                Kind.UNAVAILABLE,
                (isFirstHop ? Objects.toString(transport.route(), endpoint) : server()) + " " + reason);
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
        return cause(failure, IOException.class) != null
                && cause(failure, BucketException.class) == null
                && cause(failure, ConnectException.class) == null
                && cause(failure, HttpTimeoutException.class) == null;
    }

    /** The server's error text, or else the message of the innermost cause that has one. It may contain secrets. */
    static String text(Exception failure) {
        if (failure instanceof AwsServiceException response) {
            AwsErrorDetails details = response.awsErrorDetails();
            return code(response).isEmpty()
                    ? "HTTP status " + response.statusCode()
                    : code(response) + ": " + Objects.requireNonNullElse(details.errorMessage(), "");
        } else if (cause(failure, ConnectException.class) != null) {
            return "its server cannot be reached";
        }
        String text = failure.toString();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            text = Objects.requireNonNullElse(cause.getMessage(), text);
        }
        return text;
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

    static <T extends Throwable> @Nullable T cause(Throwable failure, Class<T> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
        }
        return null;
    }
}
