package io.trivet.server.cli;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.folder.DataRemoval;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code trivet cluster-script}: reads configurations and removes data for {@code bin/cluster}, its only user. */
@Command(name = "cluster-script", hidden = true, description = "For bin/cluster.")
final class ClusterScriptCommand {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** Prints items like {@code FILE:raft=HOST:PORT}. An invalid file has none, and does not hide those of the others. */
    @Command(name = "settings")
    int settings(@Parameters(paramLabel = "FILE", arity = "1..*") List<Path> files) {
        ExitCode code = ExitCode.OK;
        for (Path file : files) {
            try {
                NodeConfig config = ConfigLoader.load(file, List.of());
                String scheme = config.http().tls() == null ? "http://" : "https://";
                print(file + ":id=" + config.nodeId());
                print(file + ":lock=" + DataRemoval.of(config).lockFile());
                print(file + ":raft=" + config.self().raft());
                print(file + ":http=" + config.self().http());
                print(file + ":url=" + scheme + config.self().http());
            } catch (ConfigException e) {
                spec.commandLine().getErr().println("trivet: " + e.getMessage());
                code = ExitCode.CONFIGURATION;
            }
        }
        return code.code();
    }

    /** No path has a NUL. The first one ends whatever the JVM itself has printed. */
    private void print(String item) {
        PrintWriter out = spec.commandLine().getOut();
        out.print('\0' + item + '\0');
        out.flush();
    }

    /** Says where data was kept. In a mode that may keep it, also says if it was deleted. */
    @Command(name = "remove-data")
    void removeData(
            @Option(names = "--mode", required = true) DataRemoval.Mode mode,
            @Parameters(paramLabel = "FILE", arity = "1..*") List<Path> files)
            throws ConfigException {
        Main.logOnlyWarnings();
        PrintWriter out = spec.commandLine().getOut();
        for (Path file : files) {
            NodeConfig config = ConfigLoader.load(file, List.of());
            Path aside = DataRemoval.of(config).remove(mode);
            if (aside != null) {
                out.println("cluster: moved the data of " + config.nodeId() + " to "
                        + config.dataDir().resolve(aside.getFileName())
                        + ": it may have writes that the cluster lacks");
            } else if (mode != DataRemoval.Mode.DELETE) {
                out.println("cluster: removed the data of " + config.nodeId());
            }
        }
    }
}
