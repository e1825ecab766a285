package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.assertFails;
import static io.trivet.server.archive.bucket.BucketContract.names;
import static io.trivet.server.archive.bucket.MockS3.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mock is the proxy. Only it sees the names of the servers. */
@Tag("gate:backup")
class S3ProxyTest extends MockedS3 {
    private String proxy;

    @BeforeEach
    void useProxy() {
        proxy = URI.create(server.url()).getAuthority();
        environment.put("HTTP_PROXY", "me:hunter2@" + proxy);
        environment.put("AWS_ENDPOINT_URL", "http://s3.invalid");
    }

    @ParameterizedTest
    @CsvSource({
        "'', s3.test, false",
        "'', localhost:9000, true",
        "'', b.localhost, true",
        "'', 127.1.2.3, true",
        "'', [::1]:9000, true",
        "*, 192.0.2.1, true",
        "'a, S3.Test,', b.s3.test, true",
        ".s3.test, s3.test, true",
        "*.test, s3.test, true",
        "3.test, s3.test, false",
        "s3.test:80, s3.test, true",
        "s3.test:80, s3.test:8080, false",
        "192.0.2.1:9000, 192.0.2.1:9000, true",
        "192.0.2.1, 192.0.2.10, false",
        "192.0.2.0/25, 192.0.2.127, true",
        "192.0.2.0/25, 192.0.2.128, false",
        "2001:db8::/32, [2001:db8::1], true",
        "2001:db8::80, [2001:db8:0::80], true",
        "[2001:db8::1]:80, [2001:db8::1], true",
        "'::/0,192.0.2.1/99,/,[,.,<local>,a/b', 192.0.2.1, false"
    })
    void when_aServerIsExemptOrLocal_then_itIsDirect(String exempt, String host, boolean isDirect) throws Exception {
        environment.put("NO_PROXY", exempt);
        assertEquals(isDirect, route("http://" + host) == null);
    }

    @Test
    void when_thereAreSeveralVariables_then_theSchemeAndLowerCaseDecide() throws Exception {
        assertEquals(null, route("https://s3.test"));
        environment.put("HTTPS_PROXY", "HTTP://my_proxy/");
        assertEquals("my_proxy:80", route("https://s3.test").toHostString());
        environment.put("https_proxy", "[::1]:3128");
        assertEquals("[::1]:3128", route("https://s3.test").toHostString());
        environment.put("https_proxy", "socks5://unused");
        environment.put("no_proxy", "test:443");
        assertEquals(null, route("https://s3.test"));
    }

    private HttpHost route(String url) throws Exception {
        S3Options options = new S3Options(null, null, null, null, false, null, null, Duration.ZERO, environment);
        return new ProxyRoutes(options).determineProxy(HttpHost.create(URI.create(url)), HttpClientContext.create());
    }

    @Test
    void when_theProxyHasCredentials_then_onlyItReceivesThem() throws IOException {
        environment.put("http_proxy", "http://me:a%2Fb+c@d%@" + proxy);
        List<String> sent = new CopyOnWriteArrayList<>();
        server.handle(exchange -> {
            sent.add(exchange.getRequestURI().getHost() + " "
                    + exchange.getRequestHeaders().getFirst("Proxy-Authorization"));
            respond(exchange, 200, MockS3.EMPTY_LIST);
        });
        list();
        environment.put("AWS_ENDPOINT_URL", server.url());
        list();
        String basic = Base64.getEncoder().encodeToString("me:a/b+c@d%".getBytes(UTF_8));
        assertEquals(List.of("s3.invalid Basic " + basic, "null null"), sent);
    }

    @Test
    void when_theProxyDemandsAPassword_then_anUploadIsSentOnce() throws IOException {
        server.handle(exchange -> {
            if (exchange.getRequestHeaders().containsKey("Proxy-Authorization")) {
                MockS3.stored(exchange);
            } else {
                exchange.getResponseHeaders().set("Proxy-Authenticate", "Basic realm=proxy");
                respond(exchange, 407, "");
            }
        });
        try (Bucket bucket = open()) {
            bucket.put("a", file(8 << 20));
        }
        assertEquals(List.of("PUT http://s3.invalid/bucket/p/a"), server.requests);
    }

    /** Envoy, for one, refuses such a request. */
    @Test
    void when_aRequestIsPlain_then_itOffersNoUpgrade() throws IOException {
        server.handle(exchange ->
                respond(exchange, exchange.getRequestHeaders().containsKey("Upgrade") ? 403 : 200, MockS3.EMPTY_LIST));
        list();
    }

    @ParameterizedTest
    @CsvSource({"407, REFUSED, requires a valid user", "403, REFUSED, status 403", "503, UNAVAILABLE, status 503"})
    void when_theProxyRefuses_then_itIsNamed_withoutWaiting(int status, Kind kind, String cause) {
        maxOutage = Duration.ofSeconds(30);
        server.handle(exchange -> respond(exchange, status, "<html>No</html>"));
        assertListFails(kind, "the proxy " + proxy);
        assertTrue(server.requests.size() <= 3);
        assertListFails(kind, cause);
    }

    @ParameterizedTest
    @CsvSource({"401, REFUSED", "403, REFUSED", "502, UNAVAILABLE"})
    void when_aTunnelFails_then_theProxyAndItsStatusAreNamed(int status, Kind kind) throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            new Thread(() -> S3FailuresTest.rejectAll(plain, status)).start();
            environment.put("HTTPS_PROXY", "me:hunter2@127.0.0.1:" + plain.getLocalPort());
            environment.put("AWS_ENDPOINT_URL", "s3.invalid");
            String message = assertFails(kind, "via the proxy 127.0.0.1:", this::list);
            assertTrue(message.contains(status + ")"), message);
        }
    }

    @Test
    void when_theProxyIsDownOrInvalid_then_theMessageSaysSo() {
        String down = "127.0.0.1:" + FreePorts.one();
        environment.put("HTTP_PROXY", "me:hunter2@" + down);
        assertListFails(Kind.UNAVAILABLE, "via the proxy " + down + " has failed");
        for (String url :
                List.of("socks5://me:hunter2@" + down, "https://me:hunter2@" + down, "me:hunter2", "127.0.0.1:99999")) {
            environment.put("HTTP_PROXY", url);
            assertListFails(Kind.REFUSED, "HTTP_PROXY is not like");
        }
    }

    @Test
    void when_aWebIdentityIsExchanged_then_thatUsesTheProxy() throws IOException {
        environment.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
        environment.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(folder.resolve("token"), TOKEN).toString());
        environment.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/r");
        environment.put("AWS_ENDPOINT_URL_STS", "http://sts.invalid");
        server.handle(exchange -> respond(exchange, 403, ""));
        assertListFails(Kind.REFUSED, "token via the proxy " + proxy);
        assertEquals(List.of("POST http://sts.invalid/"), server.requests);
    }

    @Test
    void when_theBucketIsInTheHostName_then_theProxyReceivesAPath() throws IOException {
        S3Options options = new S3Options(null, null, null, false, false, null, null, Duration.ZERO, environment);
        try (Bucket bucket = S3Bucket.open(S3Location.parse("bucket/p"), options)) {
            names(bucket, "");
        }
        assertEquals(List.of("GET http://bucket.s3.invalid/?list-type=2&prefix=p%2F"), server.requests);
    }

    private void list() throws IOException {
        try (Bucket bucket = open()) {
            names(bucket, "");
        }
    }

    private void assertListFails(Kind kind, String cause) {
        String message = assertFails(kind, cause, this::list);
        assertFalse(message.contains("hunter2"), message);
    }
}
