package io.trivet.server.cli.setup;

import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code trivet setup}: prepares the files of a cluster. */
@Command(
        name = "setup",
        description = {
            "Prepares a cluster with TLS and a root token: a directory to copy to each server, and one for you.",
            "It never replaces a secret. Run it again to add a server, or to complete an interrupted run."
        },
        footer = {
            "",
            "Example: trivet setup production node1=10.0.0.1 node2=10.0.0.2 node3=10.0.0.3",
            "All steps: ${sys:trivet.home:-/usr/lib/trivet}/docs/install.md"
        })
public final class SetupCommand extends ToolCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "the output directory, whose name becomes the cluster's ID")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path directory;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "ID=HOST",
            description = "a member, with the name or IP address at which clients and members reach it. "
                    + MemberArguments.FORM + " sets the ports, by default " + MemberArguments.HTTP_PORT + " and "
                    + MemberArguments.RAFT_PORT + "; an IPv6 address then needs brackets")
    private List<String> arguments = List.of();

    @Mixin
    private final FurtherNames furtherNames = new FurtherNames();

    @Override
    protected void run() throws ConfigException, TlsException {
        try {
            prepare(MemberArguments.parse(arguments));
        } catch (SetupException e) {
            throw misuse(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw misuse("cannot prepare " + directory + ": " + Disk.reason(e));
        }
    }

    private void prepare(List<Member> named) throws SetupException, ConfigException, TlsException, IOException {
        OperatorDirectory operator = OperatorDirectory.plan(directory, named);
        Set<String> names = furtherNames.with(operator.path());
        List<ServerDirectory> servers = new ArrayList<>();
        Map<Path, String> otherConfigurations = new LinkedHashMap<>();
        for (Member member : operator.listed().members()) {
            Path config = directory.resolve(member.id()).resolve(Configurations.FILE);
            if (named.contains(member)) {
                servers.add(ServerDirectory.plan(operator, member, names));
            } else if (Disk.exists(config)) {
                otherConfigurations.put(config, Configurations.withMembers(config, operator.listed()));
            }
        }
        boolean isFirstRun = !Disk.exists(operator.config());

        operator.write();
        furtherNames.keep(names, operator.path());
        for (Map.Entry<Path, String> other : otherConfigurations.entrySet()) {
            SetupFiles.writePublic(other.getKey(), other.getValue());
        }
        List<Member> added = new ArrayList<>();
        for (ServerDirectory server : servers) {
            boolean isNew = server.write();
            print((isNew ? "made " : "kept ") + server.path() + " for "
                    + server.member().http().host() + (names.isEmpty() ? "" : ", " + String.join(", ", names)));
            if (isNew && !isFirstRun) {
                added.add(server.member());
            }
        }
        print((isFirstRun ? "made " : "kept ") + operator.path()
                + " for you; it has the CA's key, so keep it off the servers");
        printNextSteps(operator, isFirstRun, added);
    }

    /** Only the nodes know whether the cluster has formed. */
    private void printNextSteps(OperatorDirectory operator, boolean isFirstRun, List<Member> added) {
        print("");
        print((isFirstRun ? "This is a new cluster. " : "") + "The members of "
                + operator.clusterId() + " are "
                + String.join(
                        ", ",
                        operator.listed().members().stream().map(Member::id).toList()) + ".");
        print("Copy each new directory to its server, and start the node there with one of:");
        print("  sudo sh ID/" + ServerDirectory.SCRIPT + " [PACKAGE.deb]");
        print("  trivet server --config ID/" + Configurations.FILE);
        print("Then form the cluster, unless it exists:");
        print("  export TRIVET_CONFIG='"
                + operator.config().toAbsolutePath().normalize().toString().replace("'", "'\\''") + "'");
        print("  " + Installation.command("init"));
        if (!added.isEmpty()) {
            print("If it exists, add the new members instead:");
        }
        for (Member member : added) {
            print("  " + Installation.command("member add " + member.id()) + " --raft '" + member.raft() + "' --http '"
                    + member.http() + "'" + (operator.listed().observers().contains(member.id()) ? " --observer" : ""));
        }
    }
}
