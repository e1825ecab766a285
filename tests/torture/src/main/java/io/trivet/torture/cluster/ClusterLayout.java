package io.trivet.torture.cluster;

import io.trivet.torture.client.KvClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a cluster's files into a directory: {@code node1.yaml}, {@code node1.log} and the data in {@code node1}, or in
 * {@code node1.disk/node1} if each node has its own file system.
 */
final class ClusterLayout {

    private final ClusterSpec spec;
    private final Path directory;
    private final ProjectRoot root = ProjectRoot.find();
    private Optional<HostNames> names = Optional.empty();

    ClusterLayout(Path parent, ClusterSpec spec) {
        this.spec = spec;
        this.directory = parent.toAbsolutePath().resolve(spec.name());
    }

    /** Deletes what an earlier cluster left in the directory, and creates the files of the nodes. */
    List<NodeProcess> nodes(Executor clientThreads, @Nullable Namespaces namespaces) throws IOException {
        Disk.unmountBelow(directory);
        LocalCluster.deleteTree(directory);
        Files.createDirectories(directory);
        List<NodeAddress> hosts = namespaces == null ? NodeAddress.onLoopback(spec.nodes()) : namespaces.members();
        names = spec.gives(Own.NAME) ? Optional.of(new HostNames(directory.resolve("hosts"), hosts)) : Optional.empty();
        List<NodeAddress> members = names.map(HostNames::members).orElse(hosts);
        Optional<Certificates> certificates =
                spec.tls() ? Optional.of(Certificates.make(directory.resolve("tls"), members)) : Optional.empty();
        HttpClient http = KvClient.httpClient(clientThreads);
        List<NodeProcess> nodes = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            List<String> prefix = namespaces == null ? List.of() : namespaces.prefix(i);
            nodes.add(new NodeProcess(node(members.get(i), members, prefix, certificates, http), root));
        }
        return nodes;
    }

    /** The host names of the {@link #nodes}, if they have any. */
    Optional<HostNames> names() {
        return names;
    }

    private NodeSetup node(
            NodeAddress self,
            List<NodeAddress> members,
            List<String> prefix,
            Optional<Certificates> certificates,
            HttpClient http)
            throws IOException {
        Optional<Disk> disk = spec.gives(Own.DISK) ? Optional.of(Disk.mount(diskDirectory(self))) : Optional.empty();
        Optional<Clock> clock = spec.gives(Own.CLOCK) ? Optional.of(new Clock(file(self, ".clock"))) : Optional.empty();
        Optional<Switch> hangingDisk = switchOf(Own.SYNCS, Switch.HANGING_DISK, self);
        Optional<Switch> handover = switchOf(Own.THREADS, Switch.HANDOVER, self);
        Path data = disk.isPresent() ? diskDirectory(self).resolve(self.id()) : file(self, "");
        Path config = file(self, ".yaml");
        ClusterSpec named =
                names.map(all -> all.configure(spec, members.indexOf(self))).orElse(spec);
        ClusterSpec own = certificates.map(made -> made.configure(named, self)).orElse(named);
        NodeConfigFile.write(config, self, data, own, members);
        URI address = spec.tls() ? URI.create("https://" + self.http().getAuthority()) : self.http();
        return new NodeSetup(
                self.id(),
                prefix,
                environment(own.javaOptions(), data, List.of(clock, hangingDisk, handover)),
                config,
                data,
                file(self, ".log"),
                self.raft(),
                address,
                certificates.map(Certificates::authority),
                token(self),
                new KvClient(http, address).with(spec.rootToken()),
                disk,
                clock,
                hangingDisk,
                handover);
    }

    private Optional<Switch> switchOf(Own own, NativeLibrary library, NodeAddress node) {
        return spec.gives(own) ? Optional.of(new Switch(library, file(node, "." + library.name()))) : Optional.empty();
    }

    /** Writes the root token to a file, from which the tools read it. */
    private Optional<Path> token(NodeAddress self) throws IOException {
        return spec.rootToken().isEmpty()
                ? Optional.empty()
                : Optional.of(Files.writeString(file(self, ".token"), spec.rootToken()));
    }

    private Map<String, String> environment(String javaOptions, Path data, List<Optional<? extends Preload>> own) {
        List<Preload> preloads = new ArrayList<>(spec.preloads());
        own.forEach(preload -> preload.ifPresent(preloads::add));
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("TRIVET_JAVA_OPTS", javaOptions);
        environment.put("TRIVET_BUILD", "never"); // Maven may be building at this moment
        if (!preloads.isEmpty()) {
            environment.put(
                    "LD_PRELOAD",
                    preloads.stream()
                            .map(preload -> preload.library().toString())
                            .collect(Collectors.joining(":")));
        }
        preloads.forEach(preload -> environment.putAll(preload.environment(data)));
        return Map.copyOf(environment);
    }

    private Path diskDirectory(NodeAddress node) {
        return file(node, ".disk");
    }

    private Path file(NodeAddress node, String suffix) {
        return directory.resolve(node.id() + suffix);
    }
}
