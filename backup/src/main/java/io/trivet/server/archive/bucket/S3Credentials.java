package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * Provides credentials from one source: the instance role if the option asks for it, or else the environment, a web
 * identity or the profile. Expiring credentials are renewed, or read again, on the thread that sends a request.
 * Thread-safe.
 */
final class S3Credentials implements AwsCredentialsProvider {
    private static final String KEY_ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";

    private final String source;
    private final Supplier<String> via;
    private final AwsCredentialsProvider provider;
    private volatile List<String> secrets = List.of();
    private volatile String webToken = "";

    /** Creates the STS client, only if it is needed. */
    @FunctionalInterface
    interface TokenService {
        StsClient connect() throws BucketException;
    }

    S3Credentials(AwsSettings settings, boolean usesInstanceRole, S3Transport http, TokenService tokens)
            throws BucketException {
        via = usesInstanceRole ? () -> "" : http::via;
        String keyId = settings.variable(KEY_ID);
        String secret = settings.variable(SECRET);
        String tokenFile = settings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        if (usesInstanceRole) {
            source = "the instance role";
            provider = instanceRole(settings);
        } else if (keyId != null || secret != null) {
            source = "the environment";
            provider = StaticCredentialsProvider.create(
                    keys(keyId, secret, settings.variable("AWS_SESSION_TOKEN"), source));
        } else if (tokenFile != null) {
            source = "the web identity in " + tokenFile;
            provider = webIdentity(settings, Path.of(tokenFile), tokens);
        } else {
            source = "the profile " + settings.profileName() + " in " + settings.credentialsFile();
            provider = () -> {
                try {
                    return ofProfile(settings);
                } catch (BucketException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }

    private static AwsCredentialsProvider instanceRole(AwsSettings settings) {
        if (settings.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI") != null) {
            return ContainerCredentialsProvider.builder().build();
        }
        return InstanceProfileCredentialsProvider.builder()
                .profileFile(AwsSettings.NO_PROFILES)
                .build();
    }

    private AwsCredentialsProvider webIdentity(AwsSettings settings, Path tokenFile, TokenService tokens)
            throws BucketException {
        String role = settings.variable("AWS_ROLE_ARN");
        if (role == null) {
            throw AwsSettings.refused("AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not");
        }
        String session = Objects.requireNonNullElse(settings.variable("AWS_ROLE_SESSION_NAME"), "trivet-archive");
        return StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(tokens.connect())
                .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                        .roleArn(role)
                        .roleSessionName(session)
                        .webIdentityToken(readToken(tokenFile))
                        .build())
                .build();
    }

    private String readToken(Path file) {
        try {
            String token = AwsSettings.read(file).strip();
            webToken = token;
            return token;
        } catch (BucketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AwsCredentials ofProfile(AwsSettings settings) throws BucketException {
        Map<String, String> profile = settings.profile();
        String keyId = profile.get("aws_access_key_id");
        String secret = profile.get("aws_secret_access_key");
        for (String other : List.of("role_arn", "credential_process", "sso_session", "sso_start_url")) {
            if (profile.containsKey(other)) {
                throw AwsSettings.refused("the profile " + settings.profileName() + " has " + other
                        + ", which is not supported; aws configure export-credentials prints its keys");
            }
        }
        if (keyId == null && secret == null) {
            Path file = settings.credentialsFile();
            throw AwsSettings.refused("there are no credentials for S3: set " + KEY_ID + " and " + SECRET
                    + ", put them into the profile " + settings.profileName() + " in " + file
                    + (Files.exists(file) ? "" : " (which does not exist)") + ", or give --s3-instance-role");
        }
        return keys(keyId, secret, profile.get("aws_session_token"), source);
    }

    private static AwsCredentials keys(
            @Nullable String keyId, @Nullable String secret, @Nullable String token, String source)
            throws BucketException {
        if (keyId == null || secret == null) {
            throw AwsSettings.refused(
                    source + " has " + (keyId == null ? SECRET + " but no " + KEY_ID : KEY_ID + " but no " + SECRET));
        } else if (!(keyId + Objects.requireNonNullElse(token, "")).matches("[!-~]+")) { // they are sent in headers
            throw AwsSettings.refused(
                    "the access key ID or session token of " + source + " has a blank or an invalid character");
        }
        return token == null
                ? AwsBasicCredentials.create(keyId, secret)
                : AwsSessionCredentials.create(keyId, secret, token);
    }

    /** @throws UncheckedIOException with a {@link BucketException} */
    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentials credentials;
        try {
            credentials = provider.resolveCredentials();
        } catch (SdkException e) {
            BucketException described = S3Failures.cause(e, BucketException.class);
            if (described == null) {
                Kind kind = S3Failures.isRefusal(e) ? Kind.REFUSED : Kind.UNAVAILABLE;
                described = new BucketException(
                        kind,
                        "cannot get credentials from " + source + via.get() + ": " + quote(S3Failures.text(e)),
                        null);
            }
            throw new UncheckedIOException(described);
        }
        String token = credentials instanceof AwsSessionCredentials session ? session.sessionToken() : "";
        secrets = List.of(token, credentials.secretAccessKey(), credentials.accessKeyId()); // people swap the last two
        return credentials;
    }

    /** Prepares a server's or library's text for a message: one short line, with secrets masked. */
    String quote(String text) {
        String safe = text;
        for (String secret :
                Stream.concat(Stream.of(webToken), secrets.stream()).toList()) {
            safe = secret.length() < 4 ? safe : safe.replace(secret, "***");
        }
        safe = safe.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return safe.length() > 300 ? safe.substring(0, 300) + "..." : safe;
    }

    /** Names the source of the credentials. */
    @Override
    public String toString() {
        return source;
    }
}
