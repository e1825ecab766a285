package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.assertFails;
import static io.trivet.server.archive.bucket.BucketContract.names;
import static io.trivet.server.archive.bucket.MockS3.error;
import static io.trivet.server.archive.bucket.MockS3.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("gate:backup")
class S3FailuresTest extends MockedS3 {
    @ParameterizedTest
    @CsvSource({
        "403, InvalidAccessKeyId, REFUSED, rejects the access key ID",
        "403, SignatureDoesNotMatch, REFUSED, of the environment (SignatureDoesNotMatch",
        "400, ExpiredToken, REFUSED, of the environment (ExpiredToken",
        "400, InvalidToken, REFUSED, the session token",
        "404, NoSuchBucket, REFUSED, has no bucket bucket",
        "400, AuthorizationHeaderMalformed, REFUSED, rejects the region",
        "403, RequestTimeTooSkewed, REFUSED, refuses it (RequestTimeTooSkewed",
        "403, AccessDenied, REFUSED, this needs s3:PutObject",
        "403, AccessDenied, REFUSED, --s3-sse",
        "400, KMS.ThrottlingException, UNAVAILABLE, Throttling",
        "400, SomethingNew, REFUSED, SomethingNew: about *** and ***",
        "400, BadDigest, UNAVAILABLE, BadDigest",
        "403, QuotaExceeded, UNAVAILABLE, QuotaExceeded",
        "500, InternalError, UNAVAILABLE, InternalError"
    })
    void when_theServerRefuses_then_theMessageNamesTheCause_andNoSecret(
            int status, String code, Kind kind, String cause) throws IOException {
        server.handle(exchange -> respond(exchange, status, error(code, "about " + TOKEN + "\nand " + SECRET)));
        try (Bucket bucket = open()) {
            String message = assertFails(kind, cause, () -> bucket.put("a", file(1)));
            assertFalse(message.contains(SECRET) || message.contains(TOKEN), message);
            assertEquals(0, message.indexOf("cannot write s3://bucket/p/a: "), message);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "AccessDenied, Access Denied, 's3:GetObject, and kms:Decrypt'",
        "AccessDenied, User: u is not authorized to perform: kms:Decrypt on resource: k, perform: kms:Decrypt",
        "'', '', HTTP status 403",
        "InvalidObjectState, '', InvalidObjectState"
    })
    void when_readingIsForbidden_then_theMessageNamesTheCause(String code, String text, String cause)
            throws IOException {
        server.handle(exchange -> respond(exchange, 403, code.isEmpty() ? "" : error(code, text)));
        try (Bucket bucket = open()) {
            assertFails(Kind.REFUSED, cause, () -> bucket.get("a"));
            assertFails(Kind.REFUSED, cause, () -> bucket.probe("a"));
        }
    }

    @Test
    void when_theBucketIsWriteOnce_then_onlyDeletesAreRefused() throws IOException {
        server.handle(exchange -> {
            if (exchange.getRequestMethod().equals("DELETE")) {
                respond(exchange, 403, error("AccessDenied", "protected"));
            } else {
                MockS3.stored(exchange);
            }
        });
        try (Bucket bucket = open()) {
            assertFails(Kind.REFUSED, "write-once", () -> bucket.delete("a"));
            bucket.put("b", file(1));
        }
    }

    @Test
    void when_theServerRedirects_then_noOtherIsContacted() throws IOException {
        try (MockS3 other = new MockS3();
                Bucket bucket = open()) {
            for (int status : new int[] {301, 302, 307}) {
                server.handle(exchange -> {
                    exchange.getResponseHeaders().set("Location", other.url() + "/bucket");
                    respond(exchange, status, "");
                });
                assertFails(Kind.REFUSED, "redirects", () -> names(bucket, ""));
            }
            server.handle(exchange -> {
                exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-west-3");
                respond(exchange, 301, error("PermanentRedirect", other.url()));
            });
            assertFails(Kind.REFUSED, "(eu-west-3); give it with --s3-region", () -> bucket.get("a"));
            assertEquals(List.of(), other.requests);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, <html><body>Welcome</body></html>",
        "200, <!DOCTYPE html><p>Welcome<br>",
        "200, {}",
        "200, ''",
        "404, <html>Not found</html>",
        "401, Log in"
    })
    void when_itIsAWebServer_then_itIsNeitherAnEmptyBucketNorStoresAnything(int status, String page)
            throws IOException {
        server.handle(exchange -> respond(exchange, status, page));
        try (Bucket bucket = open()) {
            assertFails(Kind.REFUSED, "is not S3's", () -> names(bucket, ""));
            assertFails(Kind.REFUSED, "is not S3's", () -> bucket.put("a", file(1)));
        }
    }

    @ParameterizedTest
    @CsvSource({"413, REFUSED", "401, REFUSED", "403, REFUSED", "404, REFUSED", "429, UNAVAILABLE", "504, UNAVAILABLE"})
    void when_aProxyRefusesAnUpload_then_theStatusAndTheLimitAreNamed(int status, Kind kind) throws IOException {
        server.handle(exchange -> respond(exchange, status, "<html><body>No<hr></body></html>"));
        try (Bucket bucket = open()) {
            String message = assertFails(kind, "status " + status, () -> bucket.put("a", file(1)));
            assertTrue(message.endsWith("a proxy forwards all requests, of up to 64 MiB"), message);
        }
    }

    /** A proxy need not read a body that it refuses. */
    @ParameterizedTest
    @CsvSource({"1073741824", "8388608"})
    void when_aProxyClosesALargeUpload_then_itsLimitIsSuspected(int partBytes) throws IOException {
        try (Bucket bucket = open(PATIENT, partBytes)) {
            names(bucket, "");
            server.handle(exchange -> {
                String length = exchange.getRequestHeaders().getFirst("Content-Length");
                if (length != null && Long.parseLong(length) > 1 << 20) {
                    throw new IOException("closes the connection");
                }
                exchange.getResponseHeaders().set("ETag", "tag");
                respond(
                        exchange,
                        200,
                        "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
            });
            assertFails(Kind.UNAVAILABLE, "64 MiB", () -> bucket.put("a", file(9 << 20)));
        }
    }

    @Test
    void when_aListingIsTruncated_andCannotBeContinued_then_itFails() throws IOException {
        server.handle(exchange -> respond(exchange, 200, MockS3.EMPTY_LIST.replace("false", "true")));
        assertListFails(Kind.REFUSED, "is not S3's");
    }

    @Test
    void when_nothingListens_then_itIsUnavailable() throws IOException {
        environment.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + FreePorts.one());
        assertListFails(Kind.UNAVAILABLE, "Connection refused");
    }

    @Test
    void when_theServerHasNoTls_then_theMessageSaysSo() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            new Thread(() -> rejectAll(plain, 400)).start();
            environment.put("AWS_ENDPOINT_URL", "127.0.0.1:" + plain.getLocalPort());
            assertListFails(Kind.REFUSED, "begin the endpoint with http://");
        }
    }

    static void rejectAll(ServerSocket plain, int status) {
        while (!plain.isClosed()) {
            try (Socket socket = plain.accept()) {
                socket.getInputStream().read();
                socket.getOutputStream()
                        .write(("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n").getBytes(UTF_8));
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // the client has gone, or the test has ended
            }
        }
    }

    @Test
    void when_theServerHasItsOwnCa_then_itIsTrustedOnlyWithThat_andItsName() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", Duration.ofDays(1));
        Path ca = folder.resolve("ca.pem");
        authority.own().write(ca, folder.resolve("ca.key"));
        try (MockS3 right = withTls(authority, "127.0.0.1");
                MockS3 wrong = withTls(authority, "other.example")) {
            environment.put("AWS_ENDPOINT_URL", right.url());
            assertListFails(Kind.REFUSED, "give that CA with --s3-ca");
            right.handle(MockS3::stored);
            S3Options options = new S3Options(null, null, ca, null, false, null, null, Duration.ZERO, environment);
            try (Bucket bucket = S3Bucket.open(S3Location.parse("bucket"), options)) {
                bucket.put("a", file(1 << 20));
            }
            environment.put("AWS_CA_BUNDLE", ca.toString());
            environment.put("AWS_ENDPOINT_URL", wrong.url());
            assertListFails(Kind.REFUSED, "No subject alternative");
        }
    }

    private MockS3 withTls(CertificateAuthority authority, String host) throws Exception {
        Path certificate = folder.resolve(host + ".pem");
        Path key = folder.resolve(host + ".key");
        authority.issue(host, List.of(host), Duration.ofDays(1)).write(certificate, key);
        return MockS3.withTls(KeyMaterial.read(certificate, key, null).context());
    }

    private void assertListFails(Kind kind, String cause) throws IOException {
        try (Bucket bucket = open()) {
            assertFails(kind, cause, () -> names(bucket, ""));
        }
    }
}
