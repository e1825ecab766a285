package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        ExposureRules.check(ConfigLoader.load(folder.resolve("trivet.yaml"), List.of("node_id=node1")));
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
        ExposureRules.check(ConfigLoader.load(folder.resolve("trivet.yaml"), List.of("node_id=node1")));
    }

    @Test
    void when_kubernetesStartsPods_then_eachHasItsConfiguration() throws Exception {
        List<Object> resources = resources("kubernetes.yaml");
        assertEquals(3, at(ofKind(resources, "StatefulSet"), "spec", "replicas"));
        check(
                (String) at(ofKind(resources, "ConfigMap"), "data", "trivet.yaml"),
                List.of("trivet-0", "trivet-1", "trivet-2"));
    }

    /** Without a tag, each machine would run whatever image it has. Changing the owner of all files delays each start. */
    @Test
    void when_kubernetesStartsAnyPod_then_itHasThisRelease_andItsVolumeAsItWas() throws IOException {
        String version = Files.readString(DIST.resolve("pom.xml")).replaceFirst("(?s).*?<version>(.*?)<.*", "$1");
        assertEquals(version, at(first(resources("helm/trivet/Chart.yaml")), "version"));
        List<Object> resources = resources("kubernetes.yaml");
        for (Object pod : List.of(
                at(ofKind(resources, "StatefulSet"), "spec", "template", "spec"),
                at(ofKind(resources, "Deployment"), "spec", "template", "spec"),
                at(ofKind(resources, "CronJob"), "spec", "jobTemplate", "spec", "template", "spec"),
                at(ofKind(resources("kubernetes-volume.yaml"), "Pod"), "spec"))) {
            assertEquals("trivet:" + version, at(first(at(pod, "containers")), "image"));
            assertEquals("OnRootMismatch", at(pod, "securityContext", "fsGroupChangePolicy"));
        }
    }

    @Test
    void when_aPodStartsSlowly_then_itIsNotRestartedForItsMissingQuorum() throws IOException {
        Object pod = at(ofKind(resources("kubernetes.yaml"), "StatefulSet"), "spec", "template", "spec");
        Object node = first(at(pod, "containers"));
        assertTrue((int) at(node, "startupProbe", "failureThreshold") >= 1_000_000);
        assertEquals("/livez", at(node, "livenessProbe", "httpGet", "path"));
    }

    @Test
    void when_theManifestIsDeleted_then_noClaimGoesWithIt() throws IOException {
        for (Object resource : resources("kubernetes.yaml")) {
            assertNotEquals("PersistentVolumeClaim", at(resource, "kind"));
        }
    }

    @Test
    void when_backupsAreSavedHourly_then_eachEndsBeforeTheNext_andAllFit() throws IOException {
        List<Object> resources = resources("kubernetes.yaml");
        Object job = at(ofKind(resources, "CronJob"), "spec", "jobTemplate", "spec");
        assertTrue((int) at(job, "activeDeadlineSeconds") < 3600);

        List<?> arguments = (List<?>) at(first(at(job, "template", "spec", "containers")), "args");
        int kept = Integer.parseInt((String) arguments.get(arguments.indexOf("--keep") + 1));
        double store = gibibytes(first(at(ofKind(resources, "StatefulSet"), "spec", "volumeClaimTemplates"))) / 3;
        assertTrue(gibibytes(first(resources("kubernetes-backups.yaml"))) >= (kept + 2) * store);
    }

    @Test
    void when_theArchiverRuns_then_onlyItHasTheCredentials() throws IOException {
        List<Object> resources = resources("kubernetes.yaml");
        Object archiver = first(at(ofKind(resources, "Deployment"), "spec", "template", "spec", "containers"));
        assertEquals("trivet-archive", at(first(at(archiver, "envFrom")), "secretRef", "name"));
        assertFalse(ofKind(resources, "StatefulSet").toString().contains("trivet-archive"));
    }

    private static double gibibytes(Object claim) {
        return Double.parseDouble(((String) at(claim, "spec", "resources", "requests", "storage")).replace("Gi", ""));
    }

    private static List<Object> resources(String file) throws IOException {
        return StreamSupport.stream(
                        new Yaml().loadAll(Files.readString(DIST.resolve(file))).spliterator(), false)
                .toList();
    }

    private static Object first(Object list) {
        return ((List<?>) list).get(0);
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
