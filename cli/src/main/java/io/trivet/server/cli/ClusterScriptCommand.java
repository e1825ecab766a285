package io.trivet.server.cli;

import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataRemoval;
import io.trivet.server.failure.ExitCode;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet cluster-script}: reads configurations and removes data for {@code bin/cluster}, its only user. */
@Command(
        name = "cluster-script",
        hidden = true,
        description = "For the script that runs a local cluster in a checkout.")
final class ClusterScriptCommand extends BaseCommand {

    /**
     * Prints items like {@code FILE:raft=HOST:PORT}. An invalid file yields no items, but those of the other files are
     * still printed.
     */
    @Command(name = "settings")
    int settings(@Parameters(paramLabel = "FILE", arity = "1..*") List<Path> files) {
        ExitCode code = ExitCode.OK;
        for (Path file : files) {
            try {
                NodeConfig config = ConfigLoader.load(file, List.of());
                String scheme = config.http().tls() == null ? "http://" : "https://";
                printItem(file + ":id=" + config.nodeId());
                printItem(file + ":lock=" + DataRemoval.of(config).lockFile());
                printItem(file + ":raft=" + config.self().raft());
                printItem(file + ":http=" + config.self().http());
                printItem(file + ":url=" + scheme + config.self().http());
            } catch (ConfigException e) {
                err().println("trivet: " + e.getMessage());
                code = ExitCode.CONFIGURATION;
            }
        }
        return code.code();
    }

    /**
     * Prints an item between NUL characters, which no path contains. The first NUL separates it from any warnings that
     * the JVM itself has printed.
     */
    private void printItem(String item) {
        printf("\0%s\0", item);
    }

    /**
     * Removes each node's data, and prints where it was moved aside. In a mode that may keep data, also prints when it
     * was deleted.
     */
    @Command(name = "remove-data")
    void removeData(
            @Option(names = "--mode", required = true) DataRemoval.Mode mode,
            @Parameters(paramLabel = "FILE", arity = "1..*") List<Path> files)
            throws ConfigException {
        Main.logOnlyWarnings();
        for (Path file : files) {
            NodeConfig config = ConfigLoader.load(file, List.of());
            Path aside = DataRemoval.of(config).remove(mode);
            if (aside != null) {
                print("cluster: moved the data of " + config.nodeId() + " to "
                        + config.dataDir().resolve(aside.getFileName())
                        + ": it may have writes that the cluster lacks");
            } else if (mode != DataRemoval.Mode.DELETE) {
                print("cluster: removed the data of " + config.nodeId());
            }
        }
    }
}
