package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.S3Failures.Action;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Objects below a prefix of a bucket in S3, or in an S3-compatible store. It sends only what all such stores
 * understand: no newer checksums, no chunked encoding and no batch deletes.
 */
public final class S3Bucket implements Bucket {
    private static final Logger LOG = LoggerFactory.getLogger(S3Bucket.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Multiplies the timeout to give the total time of an attempt. A server may be silent for as long while it assembles
     * the parts of a multipart upload. The body of a download has no total time, and an upload has {@link UploadAttempts}.
     */
    private static final int TIMEOUTS_PER_ATTEMPT = 10;

    /** Larger than a segment, so that a segment is uploaded in one request. */
    private static final long PART_BYTES = 32 << 20;

    /** Long, because S3 reports only when an upload began, and not whether it is still active. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** An abort must not delay a shutdown. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(3);

    private final S3Location location;
    private final @Nullable String encryption;
    private final @Nullable String kmsKeyId;
    private final long partBytes;
    private final Duration timeout;
    private final SdkHttpClient http;

    /** Completes multipart uploads. */
    private final SdkHttpClient assemblyHttp;

    private final BiFunction<Region, SdkHttpClient, S3Client> connect;
    private final S3Retries retries;
    private final S3Failures failures;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /**
     * A client that signs with the region's name in lower case. It replaces {@code client} if a listing shows that the
     * server accepts only that spelling.
     */
    private final S3Client lowerCase;

    private volatile S3Client client;

    /** Checks the options, and sends nothing yet. */
    public static Bucket open(S3Location location, S3Options options) throws BucketException {
        return new S3Bucket(location, options, TIMEOUT, PART_BYTES);
    }

    /** @param timeout how long a request may go without progress */
    S3Bucket(S3Location location, S3Options options, Duration timeout, long partBytes) throws BucketException {
        this.location = location;
        this.partBytes = partBytes;
        this.timeout = timeout;
        Region region = options.resolveRegion();
        Region lower = Region.of(region.id().toLowerCase(Locale.ROOT));
        encryption = options.resolveEncryption();
        kmsKeyId = options.kmsKeyId();
        URI endpoint = options.resolveEndpoint();
        URI tokenEndpoint = options.tokenEndpoint();
        SSLContext tls = options.tls();
        ProxyRoutes proxies = new ProxyRoutes(options);
        http = http(tls, proxies, timeout);
        assemblyHttp = http(tls, proxies, timeout.multipliedBy(TIMEOUTS_PER_ATTEMPT));
        CredentialSource credentials = CredentialSource.first(
                options,
                () -> configure(StsClient.builder(), lower, tokenEndpoint)
                        .httpClient(http)
                        .credentialsProvider(AnonymousCredentialsProvider.create())
                        .build());
        String server = endpoint == null ? "AWS in " + region.id() : endpoint.toString();
        failures = new S3Failures(location, server, region.id(), credentials, proxies);
        connect = (signed, transport) -> configure(S3Client.builder(), signed, endpoint)
                .httpClient(transport)
                .credentialsProvider(failures::resolveCredentials)
                .forcePathStyle(Objects.requireNonNullElse(options.isPathStyle(), endpoint != null))
                .crossRegionAccessEnabled(false)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .build();
        lowerCase = connect.apply(lower, http);
        client = lower.equals(region) ? lowerCase : connect.apply(region, http);
        retries = new S3Retries(failures, options.maxOutage());
    }

    private static SdkHttpClient http(SSLContext tls, ProxyRoutes proxies, Duration readTimeout) {
        return Apache5HttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(readTimeout)
                .expectContinueEnabled(false)
                .tlsSocketStrategy(new DefaultClientTlsStrategy(tls, HostnameVerificationPolicy.BUILTIN, null))
                .httpRoutePlanner(proxies)
                .proxyConfiguration(ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .build();
    }

    /** Leaves nothing for the SDK to discover: it would ask the instance's metadata service for the region and the defaults. */
    private <B extends AwsClientBuilder<B, ?>> B configure(B builder, Region region, @Nullable URI endpoint) {
        if (endpoint != null) {
            builder.endpointOverride(endpoint).fipsEnabled(false).dualstackEnabled(false);
        }
        return builder.region(region)
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(sdk -> sdk.defaultProfileFile(S3Options.NO_PROFILES)
                        .putHeader(
                                "Connection",
                                "keep-alive") // or Apache offers an upgrade to TLS, which some proxies refuse
                        .apiCallAttemptTimeout(timeout.multipliedBy(TIMEOUTS_PER_ATTEMPT))
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy()));
    }

    @Override
    public String put(String name, Path file) throws IOException {
        try (RandomAccessFile source = FilePart.open(file)) {
            List<FilePart> parts = new FilePart(source, 0, source.length()).split(partBytes);
            return version(
                    requireTag(name, parts.size() == 1 ? putWhole(name, parts.get(0)) : putParts(name, parts)), null);
        } catch (IOException | RuntimeException e) {
            throw failures.of(Action.WRITE, name, e);
        }
    }

    /**
     * An object's version. Stores differ in where they quote the ETag, so quotes are removed. A transition keeps the
     * ETag, so the storage classes that cannot be read are part of the version.
     */
    private static String version(@Nullable String entityTag, @Nullable String storageClass) {
        boolean isCold = "GLACIER".equals(storageClass) || "DEEP_ARCHIVE".equals(storageClass);
        return String.valueOf(entityTag).replace("\"", "") + (isCold ? " " + storageClass : "");
    }

    /** Requires an ETag, because a plain web server may respond with 200 to any request. */
    private String requireTag(String name, @Nullable String entityTag) throws BucketException {
        if (entityTag == null) {
            throw failures.notS3(Action.WRITE, name);
        }
        return entityTag;
    }

    private @Nullable String putWhole(String name, FilePart whole) throws IOException {
        String md5 = whole.md5();
        try {
            return new UploadAttempts(timeout)
                    .send(
                            whole,
                            (limits, body) -> client.putObject(
                                    put -> put.bucket(location.bucket())
                                            .key(location.key(name))
                                            .serverSideEncryption(encryption)
                                            .ssekmsKeyId(kmsKeyId)
                                            .contentMD5(md5)
                                            .overrideConfiguration(limits),
                                    body))
                    .eTag();
        } catch (RuntimeException e) {
            if (S3Failures.isConnectionDropped(e) && !failures.isStopped()) {
                // A server that refuses an upload may close the connection before its error is read. A request without
                // a body gets the error.
                abort(name, begin(name));
            }
            throw e;
        }
    }

    private @Nullable String putParts(String name, List<FilePart> parts) throws IOException {
        String key = location.key(name);
        String upload = begin(name);
        try (S3Client assembly =
                connect.apply(client.serviceClientConfiguration().region(), assemblyHttp)) {
            UploadAttempts attempts = new UploadAttempts(timeout);
            List<CompletedPart> done = new ArrayList<>();
            for (FilePart part : parts) {
                int number = done.size() + 1;
                done.add(CompletedPart.builder()
                        .partNumber(number)
                        .eTag(requireTag(name, putPart(attempts, key, upload, number, part)))
                        .build());
            }
            return assembly.completeMultipartUpload(complete -> complete.bucket(location.bucket())
                            .key(key)
                            .uploadId(upload)
                            .multipartUpload(all -> all.parts(done)))
                    .eTag();
        } catch (IOException | RuntimeException e) {
            abort(name, upload);
            throw failures.of(Action.WRITE_PARTS, name, e);
        }
    }

    private @Nullable String putPart(UploadAttempts attempts, String key, String upload, int number, FilePart part)
            throws IOException {
        String md5 = part.md5();
        try {
            return attempts.send(
                            part,
                            (limits, body) -> client.uploadPart(
                                    put -> put.bucket(location.bucket())
                                            .key(key)
                                            .uploadId(upload)
                                            .partNumber(number)
                                            .contentMD5(md5)
                                            .overrideConfiguration(limits),
                                    body))
                    .eTag();
        } catch (RuntimeException e) {
            if (S3Failures.isConnectionDropped(e)
                    && part.length() > 1) { // as in putWhole; the upload is aborted in any case
                putPart(attempts, key, upload, number, new FilePart(part.file(), 0, 1));
            }
            throw e;
        }
    }

    private String begin(String name) throws BucketException {
        String upload = client.createMultipartUpload(create -> create.bucket(location.bucket())
                        .key(location.key(name))
                        .serverSideEncryption(encryption)
                        .ssekmsKeyId(kmsKeyId))
                .uploadId();
        return requireTag(name, upload);
    }

    /** If this fails too, {@link #deleteAbandoned} finds the upload. */
    private void abort(String name, String upload) {
        try {
            client.abortMultipartUpload(abort -> abort.bucket(location.bucket())
                    .key(location.key(name))
                    .uploadId(upload)
                    .overrideConfiguration(sdk -> sdk.apiCallTimeout(ABORT_TIMEOUT)));
        } catch (RuntimeException e) {
            LOG.debug("cannot abort the upload of {}", location.url(name));
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        return retries.call(Action.READ, name, () -> new S3Download(client, failures, name, retries));
    }

    @Override
    public void probe(String name) throws IOException {
        try {
            ResponseInputStream<?> body = client.getObject(
                    get -> get.bucket(location.bucket()).key(location.key(name)).range("bytes=0-0"));
            body.read();
            body.abort(); // closing would read the whole object if the server has ignored the range
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof S3Exception response && response.statusCode() == 416)) { // an empty object
                throw failures.of(Action.READ, name, e);
            }
        }
    }

    @Override
    public void list(String prefix, String from, Listing listing) throws IOException {
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(location.key(prefix))
                .startAfter(marker(prefix, from));
        String token = null;
        while (true) {
            ListObjectsV2Response page = retries.call(Action.LIST, prefix, () -> page(request.build()));
            boolean hasMore = Objects.equals(page.isTruncated(), true);
            String next = page.nextContinuationToken();
            if ((page.isTruncated() == null && page.name() == null)
                    || (hasMore && (next == null || next.equals(token)))) {
                throw failures.notS3(Action.LIST, prefix);
            }
            for (S3Object object : page.contents()) {
                String key = object.key();
                if (key.startsWith(location.key(prefix)) && !key.endsWith("/")) { // consoles' directory placeholders
                    listing.accept(new Item(
                            key.substring(location.prefix().length()),
                            object.size(),
                            Objects.requireNonNullElse(object.lastModified(), Instant.EPOCH),
                            version(object.eTag(), object.storageClassAsString())));
                }
            }
            if (!hasMore) {
                return;
            }
            token = next;
            request.continuationToken(token).startAfter(null);
        }
    }

    /**
     * The start-after key, which sorts just before a name. SeaweedFS skips a directory that the marker names, and may
     * list nothing for a marker outside the prefix.
     */
    private @Nullable String marker(String prefix, String from) {
        int last = from.length() - (from.endsWith("/") ? 2 : 1);
        if (!from.startsWith(prefix) || last < prefix.length()) {
            return null;
        }
        char before = (char) (from.charAt(last) - 1);
        return location.key(from.substring(0, last) + (before == '/' ? '.' : before) + "~");
    }

    private ListObjectsV2Response page(ListObjectsV2Request request) {
        S3Client tried = client;
        try {
            return tried.listObjectsV2(request);
        } catch (S3Exception e) {
            if (tried.equals(lowerCase) || !S3Failures.isRefusal(e)) {
                throw e;
            }
            try {
                ListObjectsV2Response page = lowerCase.listObjectsV2(request);
                client = lowerCase;
                return page;
            } catch (S3Exception second) {
                throw S3Failures.isRefusal(second) ? e : second;
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(location.bucket()).key(location.key(name)));
        } catch (NoSuchKeyException e) {
            // unlike S3, some stores report a missing key
        } catch (RuntimeException e) {
            throw failures.of(Action.DELETE, name, e);
        }
    }

    /** A lack of permission is only logged, because archiving works without this cleanup. */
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

    /** Also aborts the calls that other threads have in flight, which an interrupt does not. */
    @Override
    public void close() {
        failures.markClosed();
        http.close();
        assemblyHttp.close();
        client.close();
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
