package io.trivet.server.cli.archive;

import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.bucket.DirectoryBucket;
import io.trivet.server.archive.bucket.S3Bucket;
import io.trivet.server.archive.bucket.S3Location;
import io.trivet.server.archive.bucket.S3Options;
import io.trivet.server.cli.process.Decoding;
import io.trivet.server.cli.systemd.ServiceMounts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Where the archive is: the first parameter of each command, and the options for S3. */
final class BucketOptions {
    /** A URL with a scheme. Also matches rclone's {@code remote:path} and scp's {@code user@host:path}. */
    private static final Pattern SCHEME = Pattern.compile("(?s)([A-Za-z][A-Za-z0-9+.@_-]*):(.*)");

    private static final Duration MAX_OUTAGE = Duration.ofMinutes(2);

    @Parameters(index = "0", paramLabel = "URL", description = "the archive: s3://BUCKET/PREFIX, or a directory")
    private String url = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "the S3 server; default: AWS_ENDPOINT_URL, or else AWS")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "the bucket's region; default: AWS_REGION, or else us-east-1")
    private @Nullable String region;

    @Option(names = "--s3-ca", paramLabel = "FILE", description = "the CA of the S3 server, as PEM")
    private @Nullable Path authorities;

    @Option(
            names = "--s3-path-style",
            negatable = true,
            description = "put the bucket into the path, not the host name; the default with an endpoint")
    private @Nullable Boolean isPathStyle;

    @Option(
            names = "--s3-instance-role",
            description = "get credentials from the metadata service of the instance or container, not from"
                    + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a web identity or ~/.aws/credentials")
    private boolean usesInstanceRole;

    @Option(
            names = "--s3-sse",
            paramLabel = "TYPE",
            description = "the server-side encryption of uploads: AES256, aws:kms or aws:kms:dsse")
    private @Nullable String encryption;

    @Option(names = "--s3-sse-kms-key-id", paramLabel = "KEY", description = "the KMS key of uploads; implies aws:kms")
    private @Nullable String kmsKeyId;

    /** Opens the archive for reading. A directory must exist. */
    Bucket open() throws BucketException {
        return isS3() ? s3(MAX_OUTAGE) : DirectoryBucket.open(mountedDirectory());
    }

    /** Opens the archive for the archiver, which has its own backoff. A missing directory is created. */
    Bucket create() throws BucketException {
        return isS3() ? s3(Duration.ZERO) : DirectoryBucket.create(mountedDirectory());
    }

    private Path mountedDirectory() throws BucketException {
        Path directory = directory();
        ServiceMounts.requireMounted("the archive", directory);
        return directory;
    }

    private boolean isS3() {
        return url.strip().toLowerCase(Locale.ROOT).startsWith("s3:/");
    }

    private Bucket s3(Duration maxOutage) throws BucketException {
        return S3Bucket.open(
                S3Location.parse(url.strip().substring("s3:".length())),
                new S3Options(
                        endpoint,
                        region,
                        authorities,
                        isPathStyle,
                        usesInstanceRole,
                        encryption,
                        kmsKeyId,
                        maxOutage,
                        System.getenv()));
    }

    /**
     * Parses the URL as a directory. A URL that was meant for a server must not become a directory name. No message
     * quotes such a URL, which may contain credentials.
     */
    private Path directory() throws BucketException {
        String text = url.strip();
        Matcher form = SCHEME.matcher(text);
        String scheme = form.matches() ? form.group(1).toLowerCase(Locale.ROOT) : "";
        if (text.isEmpty()) {
            throw refused("is empty; give s3://BUCKET/PREFIX or a directory");
        } else if (scheme.matches("https?|gs")) {
            throw refused(
                    "begins with " + scheme + "://; write s3://BUCKET/PREFIX, and give the server with --s3-endpoint");
        } else if (!scheme.equals("file") && (!scheme.isEmpty() || text.matches("(?is)s3//.*|.*://.*"))) {
            throw refused("is neither s3://BUCKET/PREFIX nor a directory; begin a directory of such a name with ./");
        } else if (endpoint != null
                || region != null
                || authorities != null
                || isPathStyle != null
                || encryption != null
                || kmsKeyId != null
                || usesInstanceRole) {
            throw refused("is a directory, but there are options for S3; a bucket begins with s3://");
        } else if (text.startsWith("~")) {
            throw refused("begins with ~, which no shell has expanded; give the whole path");
        }
        try {
            return scheme.isEmpty()
                    ? Decoding.path(text)
                    : Path.of(URI.create("file:" + form.group(2).replace(" ", "%20")));
        } catch (IllegalArgumentException | TypeConversionException e) {
            throw refused(
                    scheme.isEmpty()
                            ? "is not a valid path: " + e.getMessage()
                            : "is not like file:///DIRECTORY; give the path alone");
        }
    }

    private static BucketException refused(String problem) {
        return new BucketException(BucketException.Kind.REFUSED, "the URL of the archive " + problem, null);
    }
}
