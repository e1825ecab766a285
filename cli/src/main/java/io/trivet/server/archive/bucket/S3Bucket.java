package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.S3Failures.Action;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Objects below a prefix of a bucket in S3, or in a store with its API. It sends only what all such stores understand: no newer checksums,
 * no chunked encoding and no deletes in batches.
 */
public final class S3Bucket implements Bucket {
    private static final Logger LOG = LoggerFactory.getLogger(S3Bucket.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Larger than a segment, which so takes one request. */
    private static final long PART_BYTES = 32 << 20;

    /** S3 tells only when an upload has begun. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** An abort must not delay a shutdown. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(3);

    private final S3Location location;
    private final Duration timeout;
    private final long partBytes;
    private final S3Transport transport;
    private final S3Client client;
    private final S3Failures failures;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    @FunctionalInterface
    private interface Call<T> {
        T run() throws IOException;
    }

    /** Checks the options, and sends nothing yet. */
    public static Bucket open(S3Location location, S3Options options) throws BucketException {
        return new S3Bucket(location, options, TIMEOUT, PART_BYTES);
    }

    /** @param timeout for how long a request may make no progress */
    S3Bucket(S3Location location, S3Options options, Duration timeout, long partBytes) throws BucketException {
        this.location = location;
        this.timeout = timeout;
        this.partBytes = partBytes;
        AwsSettings settings = new AwsSettings(options);
        Region region = settings.region();
        URI endpoint = settings.endpoint();
        S3Transport http = new S3Transport(settings.tls(), timeout);
        S3Credentials credentials = new S3Credentials(
                settings,
                options.usesInstanceRole(),
                () -> configure(StsClient.builder(), region, settings.tokenEndpoint())
                        .httpClient(http)
                        .credentialsProvider(AnonymousCredentialsProvider.create())
                        .build());
        transport = http;
        client = configure(S3Client.builder(), region, endpoint)
                .httpClient(http)
                .credentialsProvider(credentials)
                .forcePathStyle(Objects.requireNonNullElse(options.isPathStyle(), endpoint != null))
                .crossRegionAccessEnabled(false)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .build();
        String server = endpoint == null ? "AWS in " + region.id() : endpoint.toString();
        failures = new S3Failures(location, server, region.id(), credentials, http);
    }

    /** Leaves nothing for the SDK to discover: it would ask the instance's metadata service for the region and the defaults. */
    private static <B extends AwsClientBuilder<B, ?>> B configure(B builder, Region region, @Nullable URI endpoint) {
        if (endpoint != null) {
            builder.endpointOverride(endpoint).fipsEnabled(false).dualstackEnabled(false);
        }
        return builder.region(region)
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(sdk -> sdk.defaultProfileFile(AwsSettings.NO_PROFILES)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy()));
    }

    private <T> T call(Action action, String name, Call<T> call) throws BucketException {
        try {
            return call.run();
        } catch (IOException | RuntimeException e) { // the SDK has several kinds for a response that it cannot parse
            throw failures.of(action, name, e);
        }
    }

    @Override
    public String put(String name, Path file) throws IOException {
        try (FileChannel source = FilePart.open(file)) {
            List<FilePart> parts = new FilePart(source, 0, source.size()).split(partBytes);
            return requireTag(name, parts.size() == 1 ? putWhole(name, parts.get(0)) : putParts(name, parts));
        } catch (IOException | RuntimeException e) {
            throw failures.of(Action.WRITE, name, e);
        }
    }

    /** A web server may respond with 200 to anything. */
    private String requireTag(String name, @Nullable String entityTag) throws BucketException {
        if (entityTag == null) {
            throw failures.notS3(Action.WRITE, name);
        }
        return entityTag;
    }

    private @Nullable String putWhole(String name, FilePart whole) throws IOException {
        String md5 = whole.md5();
        try {
            return client.putObject(
                            put -> put.bucket(location.bucket())
                                    .key(location.key(name))
                                    .contentMD5(md5),
                            body(whole))
                    .eTag();
        } catch (RuntimeException e) {
            if (S3Failures.isCutOff(e) && !transport.isStopped()) {
                // A server that refuses an upload may close the connection before its reason is read. This request has
                // no body.
                abort(name, begin(name));
            }
            throw e;
        }
    }

    private @Nullable String putParts(String name, List<FilePart> parts) throws IOException {
        String key = location.key(name);
        String upload = begin(name);
        try {
            List<CompletedPart> done = new ArrayList<>();
            for (FilePart part : parts) {
                int number = done.size() + 1;
                String md5 = part.md5();
                String tag = client.uploadPart(
                                put -> put.bucket(location.bucket())
                                        .key(key)
                                        .uploadId(upload)
                                        .partNumber(number)
                                        .contentMD5(md5),
                                body(part))
                        .eTag();
                done.add(CompletedPart.builder()
                        .partNumber(number)
                        .eTag(requireTag(name, tag))
                        .build());
            }
            return client.completeMultipartUpload(complete -> complete.bucket(location.bucket())
                            .key(key)
                            .uploadId(upload)
                            .multipartUpload(all -> all.parts(done)))
                    .eTag();
        } catch (IOException | RuntimeException e) {
            abort(name, upload);
            throw e;
        }
    }

    private static RequestBody body(FilePart part) {
        return RequestBody.fromContentProvider(part::stream, part.length(), "application/octet-stream");
    }

    private String begin(String name) throws BucketException {
        String upload = client.createMultipartUpload(
                        create -> create.bucket(location.bucket()).key(location.key(name)))
                .uploadId();
        return requireTag(name, upload);
    }

    /** If this fails too, {@link #deleteAbandoned} finds the upload. */
    private void abort(String name, String upload) {
        boolean isInterrupted = Thread.interrupted();
        try {
            client.abortMultipartUpload(abort -> abort.bucket(location.bucket())
                    .key(location.key(name))
                    .uploadId(upload)
                    .overrideConfiguration(sdk -> sdk.apiCallTimeout(ABORT_TIMEOUT)));
        } catch (RuntimeException e) {
            LOG.debug("cannot abort the upload of {}", location.url(name));
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        return call(Action.READ, name, () -> new S3Download(client, failures, name, timeout.dividedBy(10)));
    }

    @Override
    public void list(String prefix, String from, Listing listing) throws IOException {
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(location.key(prefix))
                .startAfter(from.isEmpty() ? null : location.key(from));
        String token = null;
        while (true) {
            ListObjectsV2Response page = call(Action.LIST, prefix, () -> client.listObjectsV2(request.build()));
            boolean hasMore = Objects.equals(page.isTruncated(), true);
            String next = page.nextContinuationToken();
            if ((page.isTruncated() == null && page.name() == null)
                    || (hasMore && (next == null || next.equals(token)))) {
                throw failures.notS3(Action.LIST, prefix);
            }
            for (S3Object object : page.contents()) {
                String key = object.key();
                if (key.startsWith(location.key(prefix)) && !key.endsWith("/")) { // consoles make those as directories
                    listing.accept(new Item(
                            key.substring(location.prefix().length()),
                            object.size(),
                            Objects.requireNonNullElse(object.lastModified(), Instant.EPOCH),
                            String.valueOf(object.eTag())));
                }
            }
            if (!hasMore) {
                return;
            }
            token = next;
            request.continuationToken(token);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(location.bucket()).key(location.key(name)));
        } catch (NoSuchKeyException e) {
            // some stores say so, unlike S3
        } catch (RuntimeException e) {
            throw failures.of(Action.DELETE, name, e);
        }
    }

    /** Without the permissions for this, archiving still works, so that is only logged. */
    @Override
    public void deleteAbandoned(String prefix) throws IOException {
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        String start = location.key(prefix);
        try {
            for (MultipartUpload upload : client.listMultipartUploadsPaginator(
                            list -> list.bucket(location.bucket()).prefix(start))
                    .uploads()) {
                if (upload.key().startsWith(start)
                        && upload.initiated() != null
                        && upload.initiated().isBefore(limit)) {
                    abortAbandoned(upload);
                }
            }
        } catch (RuntimeException e) {
            BucketException failure = failures.of(Action.CLEAN, prefix, e);
            if (!S3Failures.isRefusal(e)) {
                throw failure;
            } else if (!hasWarned.getAndSet(true)) {
                LOG.warn("{}; a lifecycle rule of the bucket can delete them instead", failure.getMessage());
            }
        }
    }

    private void abortAbandoned(MultipartUpload upload) {
        try {
            client.abortMultipartUpload(
                    abort -> abort.bucket(location.bucket()).key(upload.key()).uploadId(upload.uploadId()));
        } catch (NoSuchUploadException e) {
            // another archiver was faster
        }
    }

    /** Also ends the calls of other threads. */
    @Override
    public void close() {
        transport.close();
        client.close();
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
