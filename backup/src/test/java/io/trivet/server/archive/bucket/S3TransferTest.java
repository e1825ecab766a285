package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.assertFails;
import static io.trivet.server.archive.bucket.BucketContract.bytes;
import static io.trivet.server.archive.bucket.BucketContract.names;
import static io.trivet.server.archive.bucket.MockS3.error;
import static io.trivet.server.archive.bucket.MockS3.respond;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads and downloads over connections that are slow, silent or broken. */
@Tag("gate:backup")
class S3TransferTest extends MockedS3 {
    private static final String BEGUN =
            "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>";
    private static final String COMPLETED =
            "<CompleteMultipartUploadResult><ETag>t</ETag></CompleteMultipartUploadResult>";
    private static final String ABORT = "DELETE /bucket/p/a?uploadId=u";

    /** More than the buffers of two sockets. */
    private static final int LARGE = 32 << 20;

    private void multipart(MockS3.Handler part, String completion) {
        server.handle(exchange -> {
            switch (exchange.getRequestMethod()) {
                case "PUT" -> part.handle(exchange);
                case "DELETE" -> respond(exchange, 204, "");
                default ->
                    respond(exchange, 200, exchange.getRequestURI().getQuery().equals("uploads") ? BEGUN : completion);
            }
        });
    }

    @Test
    void when_filesAreUploaded_then_partsAreEqual_plain_andHaveTheirMd5() throws Exception {
        List<String> parts = new CopyOnWriteArrayList<>();
        multipart(
                exchange -> {
                    assertEquals(
                            List.of(),
                            exchange.getRequestHeaders().keySet().stream()
                                    .filter(name -> name.matches("(?i).*(checksum|trailer|encoding|expect).*"))
                                    .toList());
                    parts.add(exchange.getRequestBody().readAllBytes().length + " "
                            + exchange.getRequestHeaders().getFirst("Content-MD5"));
                    MockS3.stored(exchange);
                },
                COMPLETED);
        try (Bucket bucket = open(PATIENT, 100)) {
            bucket.put("a", file(250));
            bucket.put("a", file(100));
        }
        assertEquals(List.of(part(250, 0, 100), part(250, 100, 200), part(250, 200, 250), part(100, 0, 100)), parts);
    }

    private static String part(int size, int from, int to) throws Exception {
        byte[] md5 = MessageDigest.getInstance("MD5").digest(Arrays.copyOfRange(bytes(size), from, to));
        return (to - from) + " " + Base64.getEncoder().encodeToString(md5);
    }

    @ParameterizedTest
    @CsvSource({",, null null", "AES256,, AES256 null", ", alias/k, aws:kms alias/k", "aws:kms:dsse, k, aws:kms:dsse k"
    })
    void when_encryptionIsGiven_then_onlyTheFirstRequestOfAnUploadNamesIt(String type, String key, String sent)
            throws IOException {
        encryption = type;
        kmsKeyId = key;
        List<String> headers = new CopyOnWriteArrayList<>();
        server.handle(exchange -> {
            headers.add(exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption") + " "
                    + exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption-aws-kms-key-id"));
            if (exchange.getRequestMethod().equals("PUT")) {
                MockS3.stored(exchange);
            } else {
                respond(exchange, 200, exchange.getRequestURI().getQuery().equals("uploads") ? BEGUN : COMPLETED);
            }
        });
        try (Bucket bucket = open(PATIENT, 100)) {
            bucket.put("a", file(100));
            bucket.put("a", file(101));
        }
        assertEquals(List.of(sent, sent, "null null", "null null", "null null"), headers);
    }

    @ParameterizedTest
    @CsvSource({"kms,", "'',", "AES256, k"})
    void when_theEncryptionIsInvalid_then_theMessageListsTheTypes(String type, String key) {
        encryption = type;
        kmsKeyId = key;
        assertFails(Kind.REFUSED, "--s3-sse must be", this::open);
    }

    @Test
    void when_aFileIsHuge_then_itHasAThousandParts() throws IOException {
        long size = (900L << 30) + 1;
        try (RandomAccessFile file = FilePart.open(file(0))) {
            List<FilePart> parts = new FilePart(file, 0, size).split(32 << 20);
            assertEquals(1_000, parts.size());
            assertEquals(size, parts.get(999).start() + parts.get(999).length());
            assertEquals(
                    1,
                    parts.stream().limit(999).map(FilePart::length).distinct().count());
        }
    }

    @Test
    void when_aPartOrTheCompletionFails_then_theUploadIsAborted() throws IOException {
        try (Bucket bucket = open(PATIENT, 100)) {
            multipart(exchange -> respond(exchange, 507, error("XMinioStorageFull", "the disk is full")), COMPLETED);
            assertFails(Kind.UNAVAILABLE, "the disk is full", () -> bucket.put("a", file(250)));
            assertTrue(server.requests.contains(ABORT));

            multipart(MockS3::stored, "  " + error("InternalError", "try again")); // with the status 200
            assertFails(Kind.UNAVAILABLE, "InternalError", () -> bucket.put("a", file(250)));
            assertTrue(server.requests.contains(ABORT));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_onlyPartsAreDenied_then_theMessageNamesKmsDecrypt(boolean closesEarly) throws IOException {
        multipart(
                exchange -> {
                    if (closesEarly && exchange.getRequestBody().readNBytes(2).length == 2) {
                        throw new IOException("closes the connection");
                    }
                    respond(exchange, 403, error("AccessDenied", "Access Denied"));
                },
                COMPLETED);
        try (Bucket bucket = open(PATIENT, 100)) {
            assertFails(Kind.REFUSED, "this needs kms:Decrypt", () -> bucket.put("a", file(250)));
        }
        assertTrue(server.requests.contains(ABORT));
    }

    @Test
    void when_anObjectIsProbed_then_oneByteIsRequested_andNoMoreAwaited() throws IOException {
        List<String> ranges = new CopyOnWriteArrayList<>();
        server.handle(exchange -> {
            ranges.add(exchange.getRequestHeaders().getFirst("Range"));
            sendHalf(exchange);
        });
        try (Bucket bucket = open()) {
            bucket.probe("a");
        }
        assertEquals(List.of("bytes=0-0"), ranges);
    }

    @ParameterizedTest
    @CsvSource({
        "tag, STANDARD, true",
        "&quot;tag&quot;, GLACIER_IR, true",
        "&quot;tag&quot;, GLACIER, false",
        "tag, DEEP_ARCHIVE, false"
    })
    void when_anObjectIsListed_then_itKeepsItsVersionWhileItIsReadable(String tag, String storage, boolean keeps)
            throws IOException {
        try (Bucket bucket = open()) {
            server.handle(MockS3::stored);
            String version = bucket.put("a", file(1));
            server.handle(exchange -> respond(
                    exchange,
                    200,
                    "<ListBucketResult><Name>bucket</Name><Contents><Key>p/a</Key><Size>1</Size><ETag>" + tag
                            + "</ETag><StorageClass>" + storage + "</StorageClass></Contents></ListBucketResult>"));
            List<Boolean> kept = new ArrayList<>();
            bucket.list("", item -> kept.add(item.version().equals(version)));
            assertEquals(List.of(keeps), kept);
        }
    }

    @Test
    void when_anUploadIsSlowerThanTheTimeout_butProgresses_then_itSucceeds() throws IOException {
        server.handle(exchange -> {
            for (int i = 0; i < 32; i++) { // for two timeouts
                exchange.getRequestBody().readNBytes(1 << 20);
                Thread.sleep(250);
            }
            MockS3.stored(exchange);
        });
        try (Bucket bucket = open(Duration.ofSeconds(4), 1 << 30)) {
            bucket.put("a", file(LARGE));
        }
        assertEquals(List.of("PUT /bucket/p/a"), server.requests);
    }

    @Test
    void when_aPartIsSlowerThanItsLimit_butProgresses_then_itIsSentAgainWithMoreTime() throws IOException {
        multipart(
                exchange -> {
                    while (exchange.getRequestBody().readNBytes(1 << 20).length > 0) {
                        Thread.sleep(100); // 6.4 s in all
                    }
                    MockS3.stored(exchange);
                },
                COMPLETED);
        try (Bucket bucket = open(Duration.ofSeconds(1), 2 * LARGE)) {
            bucket.put("a", file(2 * LARGE + 1));
        }
        assertEquals(
                2,
                server.requests.stream()
                        .filter(line -> line.contains("partNumber=1"))
                        .count());
    }

    @Test
    void when_aDownloadIsSlowerThanAnAttempt_butProgresses_then_itIsOneRequest() throws IOException {
        server.handle(exchange -> {
            exchange.sendResponseHeaders(200, 120);
            for (int i = 0; i < 120; i++) { // for twelve timeouts
                exchange.getResponseBody().write(i);
                exchange.getResponseBody().flush();
                Thread.sleep(70);
            }
        });
        try (Bucket bucket = open(Duration.ofMillis(700), 1 << 30);
                InputStream in = bucket.get("a")) {
            assertEquals(120, in.readAllBytes().length);
        }
        assertEquals(1, server.requests.size());
    }

    @Test
    void when_theServerIsSilentWhileItAssemblesParts_then_itHasMoreTime() throws IOException {
        server.handle(exchange -> {
            String query = exchange.getRequestURI().getQuery();
            if (query.equals("uploadId=u")) {
                Thread.sleep(2_000);
            }
            exchange.getResponseHeaders().set("ETag", "tag");
            respond(exchange, 200, query.equals("uploads") ? BEGUN : query.equals("uploadId=u") ? COMPLETED : "");
        });
        try (Bucket bucket = open(Duration.ofSeconds(1), 100)) {
            bucket.put("a", file(101));
        }
    }

    @Test
    void when_theServerStopsReadingOrSending_then_callsTimeOut() throws IOException {
        try (Bucket bucket = open(Duration.ofMillis(300), 1 << 30)) {
            server.handle(exchange -> MockS3.hang());
            assertFails(Kind.UNAVAILABLE, "timeout", () -> bucket.put("a", file(LARGE)));
            server.handle(S3TransferTest::sendHalf);
            assertFails(Kind.UNAVAILABLE, "timed out", () -> names(bucket, ""));
            assertFails(
                    Kind.UNAVAILABLE,
                    "cannot read s3://bucket/p/a",
                    () -> bucket.get("a").readAllBytes());
        }
    }

    private static void sendHalf(HttpExchange exchange) throws IOException, InterruptedException {
        exchange.sendResponseHeaders(200, 2);
        exchange.getResponseBody().write('<');
        exchange.getResponseBody().flush();
        MockS3.hang();
    }

    @Test
    void when_theBucketIsClosed_then_stalledCallsEnd() throws Exception {
        Path file = file(LARGE);
        multipart(exchange -> MockS3.hang(), COMPLETED);
        Bucket writing = open(PATIENT, LARGE / 2);
        assertEnds(writing, 2, () -> assertFails(Kind.UNAVAILABLE, "interrupted", () -> writing.put("a", file)));

        server.handle(S3TransferTest::sendHalf);
        Bucket reading = open();
        InputStream in = reading.get("a");
        assertEquals('<', in.read());
        assertEnds(reading, 1, () -> assertFails(Kind.UNAVAILABLE, "interrupted", in::read));
    }

    private void assertEnds(Bucket bucket, int requests, Runnable call) throws Exception {
        FutureTask<Void> task = new FutureTask<>(call, null);
        Thread thread = new Thread(task);
        thread.start();
        Poll.until(() -> server.requests.size() == requests
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().startsWith("java.net.Socket")));
        bucket.close();
        task.get(1, TimeUnit.MINUTES);
    }

    @Test
    void when_aRefusalIsLostWithTheConnection_then_theMessageStillNamesIt() throws IOException {
        server.handle(exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                throw new IOException("closes the connection");
            }
            respond(exchange, 400, error("ExpiredToken", ""));
        });
        try (Bucket bucket = open()) {
            assertFails(Kind.REFUSED, "ExpiredToken", () -> bucket.put("a", file(1 << 20)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_downloadsBreakAgainAndAgain_then_theyResume(boolean ignoresRange) throws IOException {
        maxOutage = PATIENT;
        byte[] object = bytes(1_000_000);
        server.handle(exchange -> {
            String range = exchange.getRequestHeaders().getFirst("Range");
            int wanted = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
            assertEquals(
                    range == null ? null : "\"v1\"",
                    exchange.getRequestHeaders().getFirst("If-Match"));
            int from = ignoresRange ? 0 : wanted;
            exchange.getResponseHeaders().set("ETag", "\"v1\"");
            if (from > 0) {
                exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-999999/1000000");
            }
            exchange.sendResponseHeaders(from > 0 ? 206 : 200, object.length - from);
            int to = Math.min(object.length, wanted + 100_000);
            exchange.getResponseBody().write(object, from, to - from);
            exchange.getResponseBody().flush();
            if (to < object.length) {
                throw new IOException("closes the connection");
            }
        });
        try (Bucket bucket = open(Duration.ofSeconds(10), 1 << 30);
                InputStream in = bucket.get("a")) {
            assertArrayEquals(object, in.readAllBytes());
        }
        assertTrue(server.requests.size() >= 10);
    }

    @Test
    void when_uploadsAreAbandoned_then_onlyOldOnesAreAborted() throws IOException {
        Instant now = Instant.now();
        String uploads = upload("p/t/old", now.minus(Duration.ofDays(2)))
                + upload("p/t/new", now.minusSeconds(7_200))
                + upload("foreign", Instant.EPOCH);
        server.handle(exchange -> respond(
                exchange,
                200,
                exchange.getRequestMethod().equals("GET")
                        ? "<ListMultipartUploadsResult>" + uploads + "</ListMultipartUploadsResult>"
                        : ""));
        try (Bucket bucket = open()) {
            bucket.deleteAbandoned("t/");
        }
        assertEquals(List.of("DELETE /bucket/p/t/old?uploadId=u"), server.requests.subList(1, server.requests.size()));
    }

    private static String upload(String key, Instant begun) {
        return "<Upload><Key>" + key + "</Key><UploadId>u</UploadId><Initiated>" + begun + "</Initiated></Upload>";
    }

    @Test
    void when_uploadsMayNotBeListed_then_thereIsOneWarning() throws IOException {
        server.handle(exchange -> respond(exchange, 403, error("AccessDenied", "no")));
        try (Bucket bucket = open();
                RecordedLog log = new RecordedLog(S3Bucket.class)) {
            bucket.deleteAbandoned("");
            bucket.deleteAbandoned("");
            assertEquals(1, log.warningsOfThisThread().size());
            assertTrue(log.warningsOfThisThread().get(0).contains("s3:ListBucketMultipartUploads"));
        }
    }
}
