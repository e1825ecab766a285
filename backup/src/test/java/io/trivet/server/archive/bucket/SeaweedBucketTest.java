package io.trivet.server.archive.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.testing.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link S3Bucket} against a real server. */
@Tag("gate:backup")
class SeaweedBucketTest extends BucketContract {
    private static SeaweedFs server;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        server = SeaweedFs.start(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    Bucket open(String name) throws IOException {
        return open(SeaweedFs.BUCKET + "/" + folder.getFileName() + "/" + name, Map.of());
    }

    private Bucket open(String location, Map<String, String> changes) throws IOException {
        Map<String, String> environment = new HashMap<>(server.environment());
        environment.put("HOME", folder.toString());
        environment.putAll(changes);
        S3Options options = new S3Options(null, null, null, null, false, null, null, Duration.ZERO, environment);
        return new S3Bucket(S3Location.parse(location), options, Duration.ofMinutes(1), 5 << 20);
    }

    @Test
    void when_aListingHasSeveralPages_then_itIsComplete() throws IOException {
        Path empty = file(0);
        List<String> names = new ArrayList<>();
        for (int i = 1_000; i < 2_050; i++) {
            names.add("log/" + i / 100 + "/" + i);
            bucket.put(names.get(names.size() - 1), empty);
        }
        assertEquals(names, names(bucket, ""));
        assertEquals(names, names(bucket, "log/", "log/10"));
        assertEquals(names.subList(100, names.size()), names(bucket, "log/", "log/11"));
    }

    @Test
    void when_credentialsOrTheBucketAreWrong_then_theMessageNamesTheCause() throws IOException {
        assertRefused("(InvalidAccessKeyId", SeaweedFs.BUCKET, Map.of("AWS_ACCESS_KEY_ID", "OTHER"));
        assertRefused("(SignatureDoesNotMatch", SeaweedFs.BUCKET, Map.of("AWS_SECRET_ACCESS_KEY", "other"));
        try (Bucket missing = open("missing/prefix", Map.of())) { // this server creates it for an administrator's put
            assertFails(Kind.REFUSED, "has no bucket missing", () -> names(missing, ""));
            assertFails(Kind.REFUSED, "has no bucket missing", () -> missing.get("a"));
        }
    }

    private void assertRefused(String cause, String location, Map<String, String> changes) throws IOException {
        try (Bucket wrong = open(location, changes)) {
            assertFails(Kind.REFUSED, cause, () -> names(wrong, ""));
            assertFails(Kind.REFUSED, cause, () -> wrong.get("a"));
            assertFails(Kind.REFUSED, cause, () -> wrong.put("a", file(5 << 20)));
        }
    }
}
