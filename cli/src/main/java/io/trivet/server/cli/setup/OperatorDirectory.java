package io.trivet.server.cli.setup;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.MemberList;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.NodeConfig.Secret;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * The operator's directory as it will be after {@link #write}. Later runs take the cluster's ID, members, CA and root token from it.
 *
 * @param configuration the text of {@link #config}
 */
record OperatorDirectory(
        Path path,
        String clusterId,
        MemberList listed,
        CertificateAuthority authority,
        Secret token,
        String configuration) {
    static final String NAME = "operator";

    private static final String CA_KEY = "ca.key";
    private static final int TOKEN_BYTES = 32;

    /** Reads what exists, and generates the rest in memory. */
    static OperatorDirectory plan(Path cluster, List<Member> named)
            throws SetupException, ConfigException, TlsException, IOException {
        Path path = cluster.resolve(NAME);
        Path config = path.resolve(Configurations.FILE);
        boolean isConfigured = Disk.exists(config);
        String clusterId = isConfigured ? ConfigLoader.clusterId(config) : newClusterId(cluster);
        MemberList earlier = isConfigured ? MemberList.read(config) : MemberList.NOTHING;
        MemberList members = new MemberList(MemberArguments.merge(earlier.members(), named), earlier.observers());
        try {
            MemberArguments.requireOneCluster(members.members());
        } catch (SetupException e) {
            throw isConfigured
                    ? new SetupException(e.getMessage() + ". To drop an earlier member, delete its line in " + config)
                    : e;
        }
        Secret token = token(cluster, path.resolve(SetupFiles.TOKEN));
        return new OperatorDirectory(
                path,
                clusterId,
                members,
                Disk.exists(path)
                        ? CertificateAuthority.read(path.resolve(SetupFiles.CA), path.resolve(CA_KEY))
                        : CertificateAuthority.createForCluster(),
                token,
                isConfigured
                        ? Configurations.withMembers(config, members)
                        : Configurations.ofOperator(clusterId, members));
    }

    private static String newClusterId(Path cluster) throws SetupException {
        Path name = cluster.toAbsolutePath().normalize().getFileName();
        String id = name == null ? "" : name.toString();
        try {
            ConfigLoader.check("cluster_id=" + id);
            return id;
        } catch (ConfigException e) {
            throw new SetupException("the first argument is a directory, whose name becomes the cluster's ID: it "
                    + e.problems().get(0).sentence());
        }
    }

    private static Secret token(Path cluster, Path file) throws SetupException, IOException {
        if (Disk.exists(file)) {
            return SetupFiles.readToken(file);
        }
        for (Path directory : Disk.exists(cluster) ? Disk.list(cluster) : List.<Path>of()) {
            if (Files.exists(directory.resolve(Configurations.FILE))
                    || Files.exists(directory.resolve(SetupFiles.TOKEN))) {
                throw new SetupException(directory + " belongs to a cluster whose " + file
                        + " is missing; put that back, or name another directory for a new cluster");
            }
        }
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return new Secret(HexFormat.of().formatHex(random));
    }

    Path config() {
        return path.resolve(Configurations.FILE);
    }

    Path ca() {
        return path.resolve(SetupFiles.CA);
    }

    void write() throws IOException, TlsException {
        if (!Disk.exists(path)) {
            // The two files of the CA appear together: a later run must not replace a CA whose key is kept elsewhere.
            Path unfinished = path.resolveSibling("." + NAME + ".new");
            Disk.deleteTree(unfinished);
            Disk.makeDirectories(unfinished);
            authority.own().write(unfinished.resolve(SetupFiles.CA), unfinished.resolve(CA_KEY));
            Disk.sync(unfinished);
            Disk.rename(unfinished, path);
        }
        SetupFiles.addToken(path, token);
        SetupFiles.writePublic(config(), configuration);
    }
}
