package io.trivet.server.archive.bucket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** For tests of {@link S3Bucket} against a {@link MockS3}. Their environment always names an endpoint or proxy on the loopback address. */
abstract class MockedS3 {
    static final String SECRET = "very/secret+key";
    static final String TOKEN = "very-secret-token";
    static final Duration PATIENT = Duration.ofMinutes(10);

    final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path folder;

    MockS3 server;
    String encryption;
    String kmsKeyId;
    Duration maxOutage = Duration.ZERO;

    @BeforeEach
    void start() throws IOException {
        server = new MockS3();
        environment.put("HOME", folder.toString());
        environment.put("AWS_ENDPOINT_URL", server.url());
        environment.put("AWS_ACCESS_KEY_ID", "KEYID");
        environment.put("AWS_SECRET_ACCESS_KEY", SECRET);
        environment.put("AWS_SESSION_TOKEN", TOKEN);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    Bucket open() throws IOException {
        return open(PATIENT, 1 << 30);
    }

    Bucket open(Duration timeout, int partBytes) throws IOException {
        S3Options options = new S3Options(null, null, null, null, false, encryption, kmsKeyId, maxOutage, environment);
        return new S3Bucket(S3Location.parse("bucket/p"), options, timeout, partBytes);
    }

    Path file(int size) throws IOException {
        return Files.write(folder.resolve("source"), BucketContract.bytes(size));
    }
}
