package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketException.refused;

import io.trivet.server.config.SecretFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * One of the SDK's providers of credentials.
 *
 * @param name the source in messages
 */
record CredentialSource(String name, AwsCredentialsProvider provider) {
    /**
     * The first of this chain that is configured: the instance role, the environment, a web identity, the profile. Unlike
     * in the SDK's default chain, a source that fails is not replaced by another identity, and only the option reaches the
     * metadata service.
     */
    static CredentialSource first(S3Options options, Supplier<StsClient> tokenService) throws BucketException {
        String tokenFile = options.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        if (options.usesInstanceRole()) {
            return new CredentialSource("the instance role", instanceRole(options));
        } else if (options.variable("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY") != null) {
            return new CredentialSource("the environment", environment(options));
        } else if (tokenFile != null) {
            Path file = Path.of(tokenFile);
            return new CredentialSource(
                    "the web identity in " + SecretFile.shown(file), webIdentity(options, file, tokenService.get()));
        }
        return new CredentialSource(
                "the profile " + options.profileName() + " in " + options.credentialsFile(),
                ProfileCredentialsProvider.builder()
                        .profileName(options.profileName())
                        .profileFile(() -> Uncheck.get(() -> profilesWithKeys(options)))
                        .build());
    }

    private static AwsCredentialsProvider instanceRole(S3Options options) {
        if (options.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI") != null) {
            return ContainerCredentialsProvider.builder().build();
        }
        return InstanceProfileCredentialsProvider.builder()
                .profileFile(S3Options.NO_PROFILES)
                .build();
    }

    private static AwsCredentialsProvider environment(S3Options options) throws BucketException {
        String keyId = required(options, "AWS_ACCESS_KEY_ID");
        String secret = required(options, "AWS_SECRET_ACCESS_KEY");
        String token = options.variable("AWS_SESSION_TOKEN");
        return StaticCredentialsProvider.create(
                token == null
                        ? AwsBasicCredentials.create(keyId, secret)
                        : AwsSessionCredentials.create(keyId, secret, token));
    }

    private static AwsCredentialsProvider webIdentity(S3Options options, Path tokenFile, StsClient tokenService)
            throws BucketException {
        AssumeRoleWithWebIdentityRequest.Builder request = AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(required(options, "AWS_ROLE_ARN"))
                .roleSessionName(
                        Objects.requireNonNullElse(options.variable("AWS_ROLE_SESSION_NAME"), "trivet-archive"));
        return StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(tokenService)
                .refreshRequest(() -> request.webIdentityToken(
                                Uncheck.get(() -> S3Options.read(tokenFile)).strip())
                        .build())
                .build();
    }

    private static String required(S3Options options, String variable) throws BucketException {
        String value = options.variable(variable);
        if (value == null) {
            throw refused("the credentials for S3 are incomplete: set " + variable);
        }
        return value;
    }

    /** Reads the files again. For a role, the SDK would create a client of its own, which asks the metadata service. */
    private static ProfileFile profilesWithKeys(S3Options options) throws BucketException {
        ProfileFile files = options.profiles();
        Map<String, String> profile =
                files.profile(options.profileName()).map(Profile::properties).orElse(Map.of());
        for (String other : List.of("role_arn", "credential_process", "sso_session", "sso_start_url")) {
            if (profile.containsKey(other)) {
                throw refused("the profile " + options.profileName() + " has " + other
                        + ", which is not supported; aws configure export-credentials prints its keys");
            }
        }
        if (!profile.containsKey("aws_access_key_id") || !profile.containsKey("aws_secret_access_key")) {
            throw refused("there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, put"
                    + " aws_access_key_id and aws_secret_access_key into the profile " + options.profileName()
                    + " in " + options.credentialsFile() + ", or give --s3-instance-role");
        }
        return files;
    }
}
