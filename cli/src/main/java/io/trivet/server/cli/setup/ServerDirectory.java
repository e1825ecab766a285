package io.trivet.server.cli.setup;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.CertificateAuthority.Credential;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A server's directory as it will be after {@link #write}.
 *
 * @param configuration the text of its configuration file
 * @param credential its new certificate and key; null if it has a key
 */
record ServerDirectory(
        OperatorDirectory operator,
        Member member,
        Path path,
        String configuration,
        @Nullable Credential credential) {
    static final String SCRIPT = "install.sh";

    private static final String CERTIFICATE = "node.crt";
    private static final String KEY = "node.key";

    /** Checks that what exists is this member's, and valid for the further names. Issues a missing certificate in memory. */
    static ServerDirectory plan(OperatorDirectory operator, Member member, Set<String> names)
            throws SetupException, ConfigException, TlsException, IOException {
        Path path = operator.path().resolveSibling(member.id());
        Path config = path.resolve(Configurations.FILE);
        Path token = path.resolve(SetupFiles.TOKEN);
        if (Disk.exists(token) && !SetupFiles.readToken(token).equals(operator.token())) {
            throw unfit(path, "it has another root token than " + operator.path());
        } else if (Disk.exists(config) && !ConfigLoader.members(config).contains(member)) {
            throw unfit(path, "it was made for other addresses");
        } else if (Disk.exists(path.resolve(KEY))) {
            try {
                NodeConfig.Tls files = new NodeConfig.Tls(
                        path.resolve(CERTIFICATE), path.resolve(KEY), operator.ca(), false, List.of(), List.of());
                TlsFiles.checkIssuedFor(files, member, names);
            } catch (TlsException e) {
                throw unfit(path, String.valueOf(e.getMessage()));
            }
        }
        String configuration = Disk.exists(config)
                ? Configurations.withMembers(config, operator.listed())
                : Configurations.ofServer(operator.clusterId(), member, operator.listed());
        Credential credential = Disk.exists(path.resolve(KEY))
                ? null
                : operator.authority()
                        .issueForMember(member, names, Duration.ofDays(CertificateAuthority.DEFAULT_DAYS));
        return new ServerDirectory(operator, member, path, configuration, credential);
    }

    private static SetupException unfit(Path path, String reason) {
        return new SetupException(
                path + " cannot be used: " + reason + ". To get a new one, move it away and run this again");
    }

    /** Returns whether the server has got a new key. */
    boolean write() throws IOException, TlsException {
        Disk.makeDirectories(path);
        // A copy that root makes keeps this mode, and the node's user must be able to enter it.
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        if (credential != null) { // the key is written after its certificate
            credential.write(path.resolve(CERTIFICATE), path.resolve(KEY));
            Disk.sync(path);
        }
        SetupFiles.addToken(path, operator.token());
        SetupFiles.writePublic(path.resolve(SetupFiles.CA), operator.authority().trustedByMembers());
        try (InputStream script = Objects.requireNonNull(ServerDirectory.class.getResourceAsStream(SCRIPT))) {
            SetupFiles.writePublic(path.resolve(SCRIPT), new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        SetupFiles.writePublic(path.resolve(Configurations.FILE), configuration);
        return credential != null;
    }
}
