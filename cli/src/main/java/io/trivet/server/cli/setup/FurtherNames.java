package io.trivet.server.cli.setup;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.TextFile;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The hosts that each member's certificate has beside its own, such as a load balancer's. They are kept in a file beside the CA, so that
 * a renewal or a new member does not lose them.
 */
public final class FurtherNames {
    private static final String FILE = "certificate-names";

    @Option(
            names = "--name",
            paramLabel = "HOST",
            description =
                    "a further name or IP address for each member's certificate, such as a load balancer's; may be repeated."
                            + " Later runs remember it, in the file " + FILE + " beside the CA")
    private List<String> given = List.of();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** Whether the command line has any. */
    public boolean areGiven() {
        return !given.isEmpty();
    }

    /** Returns the names on the command line, and those that are kept in these directories. */
    public Set<String> with(Path... directories) {
        Set<String> names = new TreeSet<>();
        given.forEach(name -> names.add(host("--name", name)));
        for (Path directory : directories) {
            Path file = directory.resolve(FILE);
            try {
                String text = Files.exists(file) ? TextFile.read(file) : "";
                text.lines().filter(line -> !line.isBlank()).forEach(line -> names.add(host(file, line.strip())));
            } catch (IOException e) {
                throw misuse("cannot read " + file + ": " + Disk.reason(e));
            }
        }
        return names;
    }

    /** Keeps names in the directory of a CA. */
    public void keep(Set<String> names, Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (!names.isEmpty()) {
                SetupFiles.writePublic(file, String.join("\n", names) + "\n");
            }
        } catch (IOException e) {
            throw misuse("cannot write " + file + ": " + Disk.reason(e));
        }
    }

    private String host(Object source, String name) {
        try {
            return Address.parse((name.contains(":") ? "[" + name + "]" : name) + ":1")
                    .host();
        } catch (IllegalArgumentException e) {
            throw misuse(source + " has '" + Text.line(name)
                    + "': write a name or an IP address, without a scheme, a port or brackets");
        }
    }

    private ParameterException misuse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
