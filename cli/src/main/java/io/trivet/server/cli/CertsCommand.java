package io.trivet.server.cli;

import io.trivet.server.NodeUser;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.cli.setup.FurtherNames;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.CertificateAuthority.Credential;
import io.trivet.server.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet certs}: creates a CA and the certificates of a cluster. */
@Command(
        name = "certs",
        description = {
            "Creates a CA and a certificate for each member of a cluster, if you have no CA of your own.",
            "An existing CA in DIR is reused, so this also renews certificates. Nodes reload the files automatically."
        })
final class CertsCommand extends ToolCommand {
    private static final String AUTHORITY = "ca";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}");

    @Parameters(
            paramLabel = "DIR",
            description = "the output directory for ca.crt, ca.key, and each NAME.crt and NAME.key")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path directory;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "a node's configuration, whose members get certificates")
    private @Nullable Path config;

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description =
                    "creates a certificate for this client; may be repeated. It lacks serverAuth, so it does not open"
                            + " the Raft port")
    private List<String> clients = List.of();

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.DEFAULT_DAYS,
            description =
                    "how long the certificates are valid; by default 825, the most that some clients accept. They expire with their CA at the latest")
    private int days;

    @Mixin
    private final FurtherNames furtherNames = new FurtherNames();

    @Override
    protected void run() throws ConfigException, TlsException {
        if (config == null && clients.isEmpty()) {
            throw misuse("say for whom: --config or --client");
        } else if (config == null && furtherNames.areGiven()) {
            throw misuse("--name goes with --config");
        } else if (days < 1 || days > CertificateAuthority.VALIDITY.toDays()) {
            throw misuse("--days must be from 1 to " + CertificateAuthority.VALIDITY.toDays());
        }
        List<Member> members = config == null ? List.of() : ConfigLoader.members(config);
        Optional<NodeUser> nodes = config == null ? Optional.empty() : nodeUser(config);
        checkNames(Stream.concat(members.stream().map(Member::id), clients.stream()));
        Instant wanted = Instant.now().truncatedTo(ChronoUnit.SECONDS).plus(Duration.ofDays(days));
        // A new CA takes over the names from the operator's directory.
        Set<String> names = config == null ? Set.of() : furtherNames.with(directory, config.resolveSibling(""));
        CertificateAuthority authority = authority();
        Map<String, Credential> verified = new LinkedHashMap<>();
        for (Member member : members) {
            verified.put(member.id(), authority.issueForMember(member, names, Duration.ofDays(days)));
        }
        furtherNames.keep(names, directory);
        for (Map.Entry<String, Credential> member : verified.entrySet()) {
            write(member.getKey(), member.getValue(), nodes);
        }
        for (String client : clients) {
            write(client, authority.issueForClient(client, Duration.ofDays(days)), Optional.empty());
        }
        if (authority.expiry().isBefore(wanted)) {
            warn("these certificates last less than " + days + (days == 1 ? " day" : " days")
                    + ", as their CA expires at " + authority.expiry() + "; before then, "
                    + CertificateAuthority.replacementAdvice());
        }
    }

    /** Validates the names, which become file names next to those of the CA. */
    private void checkNames(Stream<String> names) {
        names.filter(name -> !NAME.matcher(name).matches() || name.equalsIgnoreCase(AUTHORITY))
                .findFirst()
                .ifPresent(name -> {
                    throw misuse("there can be no certificate for '" + name
                            + "': a name has 1 to 64 characters of A-Z a-z 0-9 . _ - and is not " + AUTHORITY);
                });
    }

    private CertificateAuthority authority() throws TlsException {
        Path certificate = directory.resolve(AUTHORITY + ".crt");
        Path key = directory.resolve(AUTHORITY + ".key");
        if (Files.exists(certificate) || Files.exists(key)) {
            return CertificateAuthority.read(certificate, key);
        }
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw misuse("cannot create the directory " + directory);
        }
        CertificateAuthority created = CertificateAuthority.createForCluster();
        created.own().write(certificate, key);
        print("made a CA: " + certificate + " goes to every node and client, " + key + " stays here");
        return created;
    }

    /**
     * The user that runs this machine's node, and must own its key. Empty if the file is not a full configuration: it
     * may list only members.
     */
    private static Optional<NodeUser> nodeUser(Path config) {
        try {
            return NodeUser.other(ConfigLoader.load(config, List.of()).dataDir());
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    /** @param owner the key's owner, if that is not the user of this process */
    private void write(String name, Credential credential, Optional<NodeUser> owner) throws TlsException {
        Path certificate = directory.resolve(name + ".crt");
        Path key = directory.resolve(name + ".key");
        credential.write(certificate, key);
        if (owner.isPresent()) {
            try {
                owner.get().own(key);
            } catch (IOException e) {
                throw misuse(key + " cannot belong to " + owner.get().name());
            }
        }
        print("made " + certificate + " and " + key
                + owner.map(user -> ", which belongs to " + user.name()).orElse("") + ", valid until "
                + credential.certificate().getNotAfter().toInstant());
    }
}
