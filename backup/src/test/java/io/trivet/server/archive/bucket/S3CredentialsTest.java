package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.assertFails;
import static io.trivet.server.archive.bucket.BucketContract.names;
import static io.trivet.server.archive.bucket.MockS3.respond;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.BucketException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.SdkSystemSetting;

/** Where settings and credentials come from. The SDK's metadata service is a mock, and it is told to discover its defaults there. */
@Tag("gate:backup")
@Isolated
class S3CredentialsTest extends MockedS3 {
    private static final String METADATA = SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT.property();
    private static final String DEFAULTS = SdkSystemSetting.AWS_DEFAULTS_MODE.property();

    /** The key ID and region of each request. */
    private final List<String> signers = new CopyOnWriteArrayList<>();

    private MockS3 metadata;

    @BeforeEach
    void removeKeys() throws IOException {
        metadata = new MockS3();
        metadata.handle(exchange -> respond(
                exchange,
                200,
                !exchange.getRequestURI().getPath().endsWith("/role")
                        ? "role"
                        : "{\"AccessKeyId\":\"ROLE\",\"SecretAccessKey\":\"s\",\"Token\":\"t\",\"Expiration\":\""
                                + in(7_200) + "\"}"));
        System.setProperty(METADATA, metadata.url());
        System.setProperty(DEFAULTS, "auto");
        environment.keySet().retainAll(List.of("HOME", "AWS_ENDPOINT_URL"));
        server.handle(exchange -> {
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            signers.add(authorization.replaceAll(".*Credential=([^/]*)/[0-9]*/([^/]*)/.*", "$1 $2"));
            respond(exchange, 200, MockS3.EMPTY_LIST);
        });
    }

    @AfterEach
    void restore() {
        System.clearProperty(METADATA);
        System.clearProperty(DEFAULTS);
        metadata.close();
    }

    @Test
    void when_thereAreNoCredentials_then_theMetadataServiceIsAskedOnlyByOption() throws IOException {
        assertRefused("there are no credentials for S3");
        write(".aws/config", "[default]\nrole_arn = arn:aws:iam::1:role/r\ncredential_source = Ec2InstanceMetadata\n");
        assertRefused("has role_arn");
        write(".aws/config", "[default]\ndefaults_mode = auto\naws_access_key_id = FILE\naws_secret_access_key = s\n");
        list();
        assertEquals(List.of(), metadata.requests);

        S3Options options = new S3Options(null, null, null, null, true, null, null, Duration.ZERO, environment);
        try (Bucket bucket = S3Bucket.open(S3Location.parse("bucket"), options)) {
            names(bucket, "");
        }
        assertEquals(List.of("FILE us-east-1", "ROLE us-east-1"), signers);
    }

    @Test
    void when_theFileChanges_then_theNextRequestHasItsKeys() throws IOException {
        environment.put("AWS_PROFILE", "backup");
        environment.put("AWS_SHARED_CREDENTIALS_FILE", folder.resolve("keys").toString());
        write(".aws/config", "[profile backup]\nregion = eu-north-1\n");
        write("keys", "\uFEFF[backup]\r\naws_access_key_id = OLD \r\naws_secret_access_key=s\r\n");
        try (Bucket bucket = open()) {
            names(bucket, "");
            write("keys", "[backup]\naws_access_key_id=NEW\naws_secret_access_key=s\naws_session_token=t\n");
            names(bucket, "");
            Files.writeString(
                    folder.resolve("keys"),
                    "\uFEFF[backup]\r\naws_access_key_id=WIDE\r\naws_secret_access_key=s\r\n",
                    UTF_16LE);
            names(bucket, "");
        }
        environment.put("AWS_ACCESS_KEY_ID", "ENV\n");
        environment.put("AWS_SECRET_ACCESS_KEY", "s");
        environment.put("AWS_REGION", "auto");
        list();
        assertEquals(List.of("OLD eu-north-1", "NEW eu-north-1", "WIDE eu-north-1", "ENV auto"), signers);
    }

    @Test
    void when_aProfileHasNamesInCapitals_orABlankToken_then_itIsReadAsByAwsTools() throws IOException {
        environment.remove("AWS_ENDPOINT_URL");
        write(".aws/config", "[default]\nREGION = RegionOne\nEndpoint_URL = " + server.url() + "\n");
        write(
                ".aws/credentials",
                "[default]\r\nAWS_ACCESS_KEY_ID=Key\r\nAWS_SECRET_ACCESS_KEY=s\r\nAWS_SESSION_TOKEN= \r\n");
        assertEquals(server.url(), endpoint(null));
        server.handle(exchange -> {
            signers.add(exchange.getRequestHeaders().getFirst("Authorization"));
            respond(exchange, 200, MockS3.EMPTY_LIST);
        });

        list();

        assertTrue(signers.get(0).matches(".*Credential=Key/\\d+/RegionOne/.*"), signers.toString());
        assertFalse(signers.get(0).contains("x-amz-security-token"), signers.toString());
    }

    /** Each setting reads the files again. A pipe would be empty by then, and the endpoint AWS's. */
    @Test
    void when_aFileOfProfilesCannotBeReadAgain_orIsHuge_then_itIsRefused() throws IOException {
        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "KEY", "AWS_SECRET_ACCESS_KEY", "s"));
        write(".aws/config", "#".repeat(2 << 20));
        assertRefused("longer than 1MiB");
        environment.put("AWS_CONFIG_FILE", folder.toString());
        assertRefused("not a regular file");
        environment.put("AWS_CONFIG_FILE", "/dev/null");
        list();
    }

    @ParameterizedTest
    @CsvSource({"RegionOne, RegionOne, 2", "DC_1, DC_1, 2", "EU-CENTRAL-1, eu-central-1, 3", "Auto, auto, 3"})
    void when_aRegionHasCapitals_then_itIsSentAsTyped_orElseInLowerCase(String typed, String accepted, int requests)
            throws IOException {
        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "KEY", "AWS_SECRET_ACCESS_KEY", "s", "AWS_REGION", typed));
        server.handle(exchange -> {
            boolean isRight =
                    exchange.getRequestHeaders().getFirst("Authorization").contains("/" + accepted + "/");
            respond(
                    exchange,
                    isRight ? 200 : 400,
                    isRight ? MockS3.EMPTY_LIST : MockS3.error("AuthorizationHeaderMalformed", ""));
        });
        try (Bucket bucket = open()) {
            names(bucket, "");
            bucket.probe("a");
        }
        assertEquals(requests, server.requests.size());
        environment.put("AWS_REGION", "Other");
        assertRefused("rejects the region Other");
    }

    @Test
    void when_theServerIsAws_then_theRegionIsInLowerCase() throws IOException {
        environment.remove("AWS_ENDPOINT_URL");
        environment.put("AWS_REGION", "EU-CENTRAL-1");
        assertEquals(
                "eu-central-1",
                new S3Options(null, null, null, null, false, null, null, Duration.ZERO, environment)
                        .resolveRegion()
                        .id());
    }

    @Test
    void when_settingsAreWrong_then_theMessageNamesTheCause() throws IOException {
        write(".aws/credentials", "[default]\n" + SECRET + "\n");
        assertRefused("syntax error");
        write(".aws/credentials", "");
        environment.put("AWS_SECRET_ACCESS_KEY", SECRET);
        assertRefused("set AWS_ACCESS_KEY_ID");
        environment.put("AWS_ENDPOINT_URL_S3", "http://key:" + SECRET + "@127.0.0.1");
        assertRefused("without credentials");
        environment.put("AWS_ENDPOINT_URL_S3", "ftp://127.0.0.1");
        assertRefused("is not a URL like");
        environment.put("AWS_DEFAULT_REGION", "EU (Paris)");
        assertRefused("not the name of a region");
    }

    @Test
    void when_theEndpointIsInSeveralPlaces_then_theNearestCounts() throws IOException {
        write(".aws/config", """
                [default]
                endpoint_url = http://127.0.0.1:1
                services = own
                [services own]
                s3 =
                  endpoint_url = http://127.0.0.1:2
                """);
        environment.remove("AWS_ENDPOINT_URL");
        assertEquals("http://127.0.0.1:2", endpoint(null));
        environment.put("AWS_ENDPOINT_URL", "127.0.0.1:3");
        assertEquals("https://127.0.0.1:3", endpoint(null));
        environment.put("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:4/");
        assertEquals("http://127.0.0.1:4", endpoint(null));
        assertEquals("http://localhost:5/s3", endpoint(" HTTP://LocalHost:5/s3/"));
    }

    private String endpoint(String option) throws IOException {
        return String.valueOf(new S3Options(option, null, null, null, false, null, null, Duration.ZERO, environment)
                .resolveEndpoint());
    }

    @Test
    void when_aWebIdentityExpires_then_itsTokenIsReadAndExchangedAgain() throws IOException {
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", folder.resolve("token").toString());
        assertRefused("AWS_ROLE_ARN");
        environment.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/r");
        try (MockS3 tokens = new MockS3()) {
            environment.put("AWS_ENDPOINT_URL_STS", tokens.url());
            assertRefused("cannot read " + folder.resolve("token"));
            write("token", SECRET);
            tokens.handle(exchange -> respond(
                    exchange,
                    400,
                    "<ErrorResponse>" + MockS3.error("InvalidIdentityToken", SECRET) + "</ErrorResponse>"));
            assertRefused("InvalidIdentityToken");

            tokens.handle(exchange -> {
                String token = new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                        .replaceAll(".*WebIdentityToken=(\\w*).*", "$1");
                respond(
                        exchange,
                        200,
                        "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>"
                                + token
                                + "</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>"
                                + in(30)
                                + "</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>");
            });
            try (Bucket bucket = open()) {
                write("token", "FIRST\n");
                names(bucket, "");
                write("token", "SECOND\n");
                names(bucket, "");
            }
        }
        assertEquals(List.of("FIRST us-east-1", "SECOND us-east-1"), signers);
        assertTrue(metadata.requests.isEmpty());
    }

    private static Instant in(int seconds) {
        return Instant.now().plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
    }

    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private void list() throws IOException {
        try (Bucket bucket = open()) {
            names(bucket, "");
        }
    }

    private void assertRefused(String cause) {
        String message = assertFails(Kind.REFUSED, cause, this::list);
        assertFalse(message.contains(SECRET), message);
    }
}
