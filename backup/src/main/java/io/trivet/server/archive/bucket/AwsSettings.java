package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;

/**
 * Resolves each setting from its option, the environment or the profile, as AWS's tools do. The SDK's own chains would
 * fall back to the instance's metadata service. Thread-safe.
 */
final class AwsSettings {
    /** An empty profile file for the SDK, so that it finds no settings of its own. */
    static final ProfileFile NO_PROFILES = ProfileFile.aggregator().build();

    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final Pattern LINE = Pattern.compile("on line [0-9]+");

    private final S3Options options;

    AwsSettings(S3Options options) {
        this.options = options;
    }

    /** The value of the first of these environment variables that is not blank. */
    @Nullable String variable(String... names) {
        for (String name : names) {
            String value = options.environment().getOrDefault(name, "").strip();
            if (!value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    private @Nullable String setting(@Nullable String option, String property, String... variables)
            throws BucketException {
        String value = option != null ? option.strip() : variable(variables);
        return value != null ? value : profile().get(property);
    }

    Region region() throws BucketException {
        String region = setting(options.region(), "region", "AWS_REGION", "AWS_DEFAULT_REGION");
        if (region != null && !region.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
            throw refused("'" + region + "' is not the name of a region, such as eu-west-1");
        }
        return region == null
                ? Region.US_EAST_1
                : Region.of(endpoint() == null ? region.toLowerCase(Locale.ROOT) : region);
    }

    @Nullable String encryption() throws BucketException {
        boolean hasKey = options.kmsKeyId() != null;
        String name = options.encryption() == null && hasKey ? "aws:kms" : options.encryption();
        if (name != null && !name.matches("aws:kms(:dsse)?") && (hasKey || !name.equals("AES256"))) {
            throw refused("--s3-sse must be aws:kms or aws:kms:dsse, or AES256 without --s3-sse-kms-key-id");
        }
        return name;
    }

    /** The configured endpoint, or null for the region's AWS endpoint. */
    @Nullable URI endpoint() throws BucketException {
        String text = setting(options.endpoint(), "endpoint_url", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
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
        URI endpoint = endpoint();
        return endpoint == null || endpoint.getHost().endsWith(".amazonaws.com") ? null : endpoint;
    }

    private static URI url(String text) throws BucketException {
        if (text.contains("@")) {
            throw refused("the S3 endpoint has credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead");
        }
        try {
            URI url = new URI(text.contains("://") ? text : "https://" + text);
            String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
            if (scheme.matches("https?")
                    && url.getHost() != null
                    && url.getPort() <= 0xFFFF
                    && url.getQuery() == null) {
                String host = url.getHost().toLowerCase(Locale.ROOT);
                return new URI(scheme, null, host, url.getPort(), url.getPath().replaceAll("/+$", ""), null, null);
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw refused("the S3 endpoint '" + text.replaceAll("\\?.*", "?...") + "' is not a URL like https://HOST:PORT"
                + (text.contains("_") ? "; a host name cannot have an underscore" : ""));
    }

    SSLContext tls() throws BucketException {
        Path file = options.authorities();
        String bundle = file == null ? setting(null, "ca_bundle", "AWS_CA_BUNDLE") : null;
        try {
            return KeyMaterial.read(null, null, bundle == null ? file : Path.of(bundle))
                    .context();
        } catch (TlsException e) {
            throw new BucketException(Kind.REFUSED, "cannot use the CA for S3: " + e.getMessage(), e);
        }
    }

    String profileName() {
        String name = variable("AWS_PROFILE");
        return name == null ? "default" : name;
    }

    Path credentialsFile() {
        return file("AWS_SHARED_CREDENTIALS_FILE", "credentials");
    }

    private Path file(String variable, String usualName) {
        String home = Optional.ofNullable(variable("HOME")).orElse(System.getProperty("user.home"));
        String named = variable(variable);
        if (named == null) {
            return Path.of(home, ".aws", usualName);
        }
        return named.startsWith("~/") ? Path.of(home, named.substring(2)) : Path.of(named);
    }

    /** Reads the profile's current properties. Empty if the profile does not exist. */
    Map<String, String> profile() throws BucketException {
        ProfileFile files = ProfileFile.aggregator()
                .addFile(parse(credentialsFile(), ProfileFile.Type.CREDENTIALS))
                .addFile(parse(file("AWS_CONFIG_FILE", "config"), ProfileFile.Type.CONFIGURATION))
                .build();
        Map<String, String> properties = new HashMap<>();
        files.profile(profileName())
                .map(Profile::properties)
                .orElse(Map.of())
                .forEach((name, value) -> properties.put(name.toLowerCase(Locale.ROOT), value));
        files.getSection("services", properties.getOrDefault("services", ""))
                .flatMap(services -> services.property("s3.endpoint_url"))
                .ifPresent(url -> properties.put("endpoint_url", url));
        properties.values().removeIf(String::isBlank);
        return properties;
    }

    private static ProfileFile parse(Path file, ProfileFile.Type type) throws BucketException {
        String text = Files.exists(file) ? read(file) : "";
        try {
            return ProfileFile.builder().type(type).content(text).build();
        } catch (RuntimeException e) { // its message may quote a secret
            Matcher line = LINE.matcher(String.valueOf(e.getMessage()));
            throw refused(file + " has a syntax error" + (line.find() ? " " + line.group() : "")
                    + "; it needs a line like [default], and then lines like name = value");
        }
    }

    /** Reads a small text file, and removes byte order marks. */
    static String read(Path file) throws BucketException {
        try {
            if (!Files.isRegularFile(file) && Disk.exists(file) && !file.equals(Path.of("/dev/null"))) {
                throw new IOException("it is not a regular file, which can be read again");
            } else if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it is larger than 1 MiB");
            }
            byte[] bytes = Files.readAllBytes(file);
            boolean isWide = bytes.length > 0 && (bytes[0] & 0xFE) == 0xFE; // PowerShell writes UTF-16
            return new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
        } catch (IOException e) {
            throw refused("cannot read " + file + ": " + Disk.reason(e));
        }
    }

    static BucketException refused(String message) {
        return new BucketException(Kind.REFUSED, message, null);
    }
}
