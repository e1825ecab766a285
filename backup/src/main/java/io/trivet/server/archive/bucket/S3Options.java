package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketException.refused;

import io.trivet.server.config.SecretFile;
import io.trivet.server.config.TextFile;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;

/**
 * How to reach a bucket. Where an option is null, the environment or the profile that it names decides, as in AWS's
 * tools. The SDK's own chains would fall back to the instance's metadata service.
 *
 * @param authorities the CAs to trust; null for those of the JVM
 * @param isPathStyle whether the bucket is in the path rather than in the host name; if null, true when an endpoint is
 *     configured
 * @param usesInstanceRole whether the credentials come from the metadata service of the machine or container
 * @param encryption the server-side encryption of uploads; if null, SSE-KMS when a key is given, or else the bucket's
 *     default
 * @param maxOutage how long a failing read or listing is retried
 */
public record S3Options(
        @Nullable String endpoint,
        @Nullable String region,
        @Nullable Path authorities,
        @Nullable Boolean isPathStyle,
        boolean usesInstanceRole,
        @Nullable String encryption,
        @Nullable String kmsKeyId,
        Duration maxOutage,
        Map<String, String> environment) {
    /** An empty profile file for the SDK, so that it finds no settings of its own. */
    static final ProfileFile NO_PROFILES = ProfileFile.aggregator().build();

    private static final Pattern PROPERTY_NAME = Pattern.compile("(?m)^\\h*\\w+\\h*=");

    /** The value of the first of these environment variables that is not blank. */
    @Nullable String variable(String... names) {
        for (String name : names) {
            String value = environment.getOrDefault(name, "").strip();
            if (!value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    private @Nullable String setting(@Nullable String option, String property, String... variables)
            throws BucketException {
        String value = option != null ? option.strip() : variable(variables);
        if (value != null) {
            return value;
        }
        ProfileFile files = profiles();
        return files.profile(profileName())
                .flatMap(profile -> profile.property("services")
                        .flatMap(name -> files.getSection("services", name))
                        .flatMap(services -> services.property("s3." + property))
                        .or(() -> profile.property(property)))
                .filter(text -> !text.isBlank())
                .orElse(null);
    }

    Region resolveRegion() throws BucketException {
        String name =
                Objects.requireNonNullElse(setting(region, "region", "AWS_REGION", "AWS_DEFAULT_REGION"), "us-east-1");
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
            throw refused("'" + name + "' is not the name of a region, such as eu-west-1");
        }
        return Region.of(resolveEndpoint() == null ? name.toLowerCase(Locale.ROOT) : name);
    }

    @Nullable String resolveEncryption() throws BucketException {
        String name = encryption == null && kmsKeyId != null ? "aws:kms" : encryption;
        if (name != null && !name.matches("aws:kms(:dsse)?") && (kmsKeyId != null || !name.equals("AES256"))) {
            throw refused("--s3-sse must be aws:kms or aws:kms:dsse, or AES256 without --s3-sse-kms-key-id");
        }
        return name;
    }

    /** The configured endpoint, or null for the region's AWS endpoint. */
    @Nullable URI resolveEndpoint() throws BucketException {
        String text = setting(endpoint, "endpoint_url", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        return text == null ? null : url(text);
    }

    /**
     * The endpoint that exchanges a web identity for credentials, or null for AWS's default. Stores other than AWS use
     * their S3 endpoint.
     */
    @Nullable URI tokenEndpoint() throws BucketException {
        String text = variable("AWS_ENDPOINT_URL_STS");
        if (text != null) {
            return url(text);
        }
        URI store = resolveEndpoint();
        return store == null || store.getHost().endsWith(".amazonaws.com") ? null : store;
    }

    /** No message quotes the text, which may contain credentials. */
    private static URI url(String text) throws BucketException {
        try {
            URI url = new URI(text.contains("://") ? text : "https://" + text);
            String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
            if (scheme.matches("https?")
                    && url.getHost() != null
                    && url.getPort() <= 0xFFFF
                    && !text.matches(".*[@?].*")) {
                String host = url.getHost().toLowerCase(Locale.ROOT);
                return new URI(scheme, null, host, url.getPort(), url.getPath().replaceAll("/+$", ""), null, null);
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw refused("the S3 endpoint is not a URL like https://HOST:PORT, without credentials, a query or an"
                + " underscore in the host name");
    }

    SSLContext tls() throws BucketException {
        String bundle = authorities == null ? setting(null, "ca_bundle", "AWS_CA_BUNDLE") : null;
        try {
            return KeyMaterial.read(null, null, bundle == null ? authorities : Path.of(bundle))
                    .context();
        } catch (TlsException e) {
            throw refused("cannot use the CA for S3: " + e.getMessage());
        }
    }

    String profileName() {
        return Objects.requireNonNullElse(variable("AWS_PROFILE"), "default");
    }

    Path credentialsFile() {
        return file("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials");
    }

    private Path file(String variable, String usual) {
        String home = Objects.requireNonNullElse(variable("HOME"), System.getProperty("user.home"));
        String name = Objects.requireNonNullElse(variable(variable), usual);
        return name.startsWith("~/") ? Path.of(home, name.substring(2)) : Path.of(name);
    }

    /** Reads the files of profiles. The SDK's own reader fails on a byte order mark. */
    ProfileFile profiles() throws BucketException {
        return ProfileFile.aggregator()
                .addFile(parse(credentialsFile(), ProfileFile.Type.CREDENTIALS))
                .addFile(parse(file("AWS_CONFIG_FILE", "~/.aws/config"), ProfileFile.Type.CONFIGURATION))
                .build();
    }

    /** Unlike AWS's command line, the SDK heeds the case of names, and sends a blank session token. */
    private static ProfileFile parse(Path file, ProfileFile.Type type) throws BucketException {
        String text = PROPERTY_NAME
                .matcher(Files.exists(file) ? read(file) : "")
                .replaceAll(name -> name.group().toLowerCase(Locale.ROOT))
                .replaceAll("(?m)^aws_\\w+\\h*=\\h*$", "");
        try {
            return ProfileFile.builder().type(type).content(text).build();
        } catch (RuntimeException e) { // its message may quote a secret
            throw refused(
                    file + " has a syntax error; it needs a line like [default], and then lines like name = value");
        }
    }

    static String read(Path file) throws BucketException {
        try {
            if (Files.exists(file) && !Files.isRegularFile(file) && !file.equals(Path.of("/dev/null"))) {
                throw new IOException("it is not a regular file, which can be read again");
            }
            return TextFile.read(file);
        } catch (IOException e) {
            throw refused("cannot read " + SecretFile.shown(file) + ": " + Disk.reason(e));
        }
    }

    /** Omits the fields, because the environment contains secrets. */
    @Override
    public String toString() {
        return "S3Options";
    }
}
