package io.trivet.server.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BucketOptionsTest {
    @TempDir
    private Path folder;

    /** Opening sends nothing. */
    @ParameterizedTest
    @Tag("gate:backup")
    @CsvSource({
        "s3://bucket, s3://bucket, --s3-path-style",
        "S3://bucket/, s3://bucket, --no-s3-path-style",
        "' s3://bucket//a//B/ ', s3://bucket/a/B, --s3-path-style",
        "s3:/bucket/a, s3://bucket/a, --s3-path-style"
    })
    void when_aUrlIsUntidy_then_itNamesTheSameArchive(String typed, String meant, String style) throws IOException {
        try (Bucket bucket =
                options(style, typed, "--s3-endpoint=http://127.0.0.1:1").open()) {
            assertEquals(meant, bucket.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', is empty",
        "s3://, names no bucket",
        "s3://key:hunter2@bucket/a, has credentials",
        "s3://key:hunter2/x@bucket/a, has credentials",
        "s3://bucket/a?secret=hunter2, has a query",
        "s3://localhost:9000/bucket, --s3-endpoint",
        "s3://my bucket/a, invalid bucket name",
        "s3://bucket/../a, has . or ..",
        "https://key:hunter2@localhost/bucket, --s3-endpoint",
        "gs://bucket/a, --s3-endpoint",
        "s3:bucket/a, is neither",
        "s3//bucket/a, is neither",
        "me@localhost:/backups, is neither",
        "file://backups/a, give the path alone",
        "~/backups, no shell has expanded"
    })
    void when_aUrlIsNoArchive_then_theMessageNamesTheCause(String typed, String cause) {
        assertRefused(cause, () -> options(typed).open());
    }

    @Test
    void when_aDirectoryIsMissing_then_onlyWritingCreatesIt() throws IOException {
        Path archive = folder.resolve("a b/archive");
        assertRefused(
                "there is no directory " + archive,
                () -> options(archive.toString()).open());
        assertRefused(
                "options for S3",
                () -> options(archive.toString(), "--s3-region=eu-west-1").create());
        assertRefused(
                "options for S3",
                () -> options(archive.toString(), "--s3-sse=AES256").create());
        assertFalse(Files.exists(archive));
        assertEquals(
                archive.toString(), options("FILE://" + archive + "/").create().toString());
        assertEquals(archive.toString(), options(archive + "//").open().toString());
        Path file = Files.createFile(folder.resolve("file"));
        assertRefused("is a file", () -> options(file.toString()).create());
        assertRefused("cannot create", () -> options(file + "/below").create());
    }

    private static BucketOptions options(String... arguments) {
        return CommandLine.populateCommand(new BucketOptions(), arguments);
    }

    private static void assertRefused(String cause, Executable opening) {
        BucketException failure = assertThrows(BucketException.class, opening);
        assertEquals(BucketException.Kind.REFUSED, failure.kind());
        assertTrue(failure.getMessage().contains(cause), failure::getMessage);
        assertFalse(failure.getMessage().contains("hunter2"), failure::getMessage);
    }
}
