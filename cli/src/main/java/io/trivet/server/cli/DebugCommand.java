package io.trivet.server.cli;

import io.trivet.client.http.CallResult;
import io.trivet.server.Version;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataFiles;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet debug}: collects what a support request needs in one file. */
@Command(
        name = "debug",
        description = {
            "Writes a support bundle as a ZIP file. It has each node's status, metrics and readiness. From "
                    + "this machine it has the configuration without secrets, the log, a thread dump and the file "
                    + "sizes.",
            "It contains no records. Review the log before you send it."
        })
final class DebugCommand extends ClusterCommand {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long TOOL_SECONDS = 30;
    private static final int LOG_BYTES = 20 << 20;

    /** A log line about a slow request. The key and the token's name are in the JSON at its end. */
    private static final Pattern SLOW_REQUEST = Pattern.compile("( took [0-9]+ ms: [^\"\\n]*)\\{.*");

    private static final List<String> PATHS = List.of("/v1/cluster", "/readyz", "/metrics");

    @Parameters(paramLabel = "FILE", description = "the file to write, such as trivet-debug.zip; must not exist")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "the node's log; by default the journal of the systemd service trivet")
    private @Nullable Path log;

    @Override
    protected void run() throws ConfigException {
        List<URI> nodes = endpoints.all();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW))) {
            add(zip, "about.txt", DebugCommand::about);
            for (URI node : nodes) {
                for (String path : PATHS) {
                    add(zip, node.getAuthority().replace(':', '_') + path + ".txt", () -> ask(node, path));
                }
            }
            Path config = endpoints.config();
            if (config != null) {
                add(zip, "configuration.txt", () -> configuration(config));
                add(zip, "files.txt", () -> files(ConfigLoader.load(config, List.of())));
                add(zip, "threads.txt", () -> threads(ConfigLoader.load(config, List.of())));
            }
            add(zip, "log.txt", this::log);
        } catch (IOException e) {
            throw misuse("cannot write " + file + ": " + Disk.reason(e));
        }
        print("wrote " + file);
    }

    /** Adds an entry. One that cannot be produced contains the reason instead. */
    private static void add(ZipOutputStream zip, String name, Callable<byte[]> content) throws IOException {
        byte[] bytes;
        try {
            bytes = content.call();
        } catch (Exception e) { // the other entries are useful without this one
            String why = e instanceof IOException io ? Disk.reason(io) : e.toString();
            bytes = bytes("not available: " + why + "\n");
        }
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
    }

    private static byte[] about() {
        Runtime machine = Runtime.getRuntime();
        return bytes("trivet " + Version.current() + " at " + Instant.now() + "\nJava " + Runtime.version() + " of "
                + System.getProperty("java.vendor") + "\n" + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + " " + System.getProperty("os.arch") + ", "
                + machine.availableProcessors() + " processors\n");
    }

    private byte[] ask(URI node, String path) throws Exception {
        CallResult response = endpoints.get(node, path, REQUEST_TIMEOUT).get();
        if (response.status() == 0) {
            throw new IOException(response.sentence());
        }
        return response.body();
    }

    private static byte[] configuration(Path config) throws ConfigException {
        StringWriter text = new StringWriter();
        new NodeSummary(config, ConfigLoader.load(config, List.of()))
                .print(new PrintWriter(text), ConfigLoader.changes(config, List.of()));
        return bytes(text.toString());
    }

    /**
     * Lists the files in the data directory. Their names come from RocksDB and the log, and reveal nothing about their
     * content.
     */
    private static byte[] files(NodeConfig config) throws IOException {
        Path directory = config.dataDir();
        StringBuilder text = new StringBuilder()
                .append(Files.getFileStore(directory).getUsableSpace())
                .append(" bytes are free\n");
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.filter(Files::isRegularFile).sorted().toList()) {
                text.append(Files.size(path))
                        .append('\t')
                        .append(directory.relativize(path))
                        .append('\n');
            }
        }
        return bytes(text.toString());
    }

    /** The node's log, with the keys removed from the lines about slow requests. */
    private byte[] log() throws IOException, InterruptedException {
        String log = new String(wholeLog(), StandardCharsets.ISO_8859_1);
        return SLOW_REQUEST.matcher(log).replaceAll("$1{...}").getBytes(StandardCharsets.ISO_8859_1);
    }

    private byte[] wholeLog() throws IOException, InterruptedException {
        if (log == null) {
            return output("journalctl", "--unit=trivet", "--lines=50000", "--no-pager", "--output=cat");
        }
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - LOG_BYTES));
            return in.readNBytes(LOG_BYTES);
        }
    }

    /** A thread dump of the process that has the data directory open; this machine may run other nodes. */
    private static byte[] threads(NodeConfig config) throws IOException, InterruptedException {
        Path lock = DataFiles.lock(config.dataDir());
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            if (hasOpen(process, lock)) {
                String jcmd =
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
                return output(jcmd, Long.toString(process.pid()), "Thread.print");
            }
        }
        throw new IOException("this user sees no process that has " + lock + " open");
    }

    private static boolean hasOpen(ProcessHandle process, Path file) {
        try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
            for (Path each : open.toList()) {
                if (Files.exists(each) && Files.isSameFile(each, file)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException e) { // it has exited, or belongs to another user
            return false;
        }
    }

    private static byte[] output(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("trivet-debug", ".txt");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(TOOL_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(command[0] + " did not end within " + TOOL_SECONDS + " s");
            }
            return Files.readAllBytes(output);
        } finally {
            Files.delete(output);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
