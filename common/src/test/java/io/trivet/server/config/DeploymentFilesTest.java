package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Each node of the clusters that the files in {@code dist} describe has a configuration that it accepts. */
class DeploymentFilesTest {
    private static final Path DIST = Path.of("..", "dist");

    @TempDir
    Path folder;

    @Test
    void when_aServerIsConfiguredAsTheFileSuggests_then_theConfigurationIsValid() throws Exception {
        String file = Files.readString(DIST.resolve("trivet.yaml"));
        check(file.replaceAll("(?m)^#(?=\\w|  \\S)", ""), List.of("node1", "node2", "node3"));
    }

    @Test
    void when_composeStartsNodes_then_eachHasItsConfigurationAndVolume() throws Exception {
        Map<?, ?> compose = new Yaml().load(Files.readString(DIST.resolve("compose.yaml")));
        List<String> nodes = List.of("node1", "node2", "node3");
        for (String node : nodes) {
            assertEquals("node_id=" + node, ((List<?>) at(compose, "services", node, "command")).get(4));
            assertEquals(List.of(node + ":/var/lib/trivet"), at(compose, "services", node, "volumes"));
        }
        check((String) at(compose, "configs", "cluster", "content"), nodes);
    }

    @Test
    void when_kubernetesStartsPods_then_eachHasItsConfiguration() throws Exception {
        List<Object> resources = StreamSupport.stream(
                        new Yaml()
                                .loadAll(Files.readString(DIST.resolve("kubernetes.yaml")))
                                .spliterator(),
                        false)
                .toList();
        assertEquals(3, at(ofKind(resources, "StatefulSet"), "spec", "replicas"));
        check(
                (String) at(ofKind(resources, "ConfigMap"), "data", "trivet.yaml"),
                List.of("trivet-0", "trivet-1", "trivet-2"));
    }

    private static Object ofKind(List<Object> resources, String kind) {
        return resources.stream()
                .filter(resource -> at(resource, "kind").equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private static Object at(Object tree, String... path) {
        Object found = tree;
        for (String name : path) {
            found = ((Map<?, ?>) found).get(name);
        }
        return found;
    }

    private void check(String configuration, List<String> nodes) throws IOException, ConfigException {
        Path file = Files.writeString(folder.resolve("trivet.yaml"), configuration);
        for (String node : nodes) {
            NodeConfig config = ConfigLoader.load(file, List.of("node_id=" + node));
            assertEquals(
                    nodes, config.members().stream().map(member -> member.id()).toList());
        }
    }
}
