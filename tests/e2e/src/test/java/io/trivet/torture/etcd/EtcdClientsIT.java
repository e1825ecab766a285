package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.InProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** etcdctl and clients for Python and Java, without protection, and with TLS and tokens. */
@Tag("release:etcd")
@ParameterizedClass(name = "protected: {0}")
@ValueSource(booleans = {false, true})
class EtcdClientsIT {
    private static TrivetCluster cluster;
    private static ClientAccess access;

    @Parameter
    private boolean isProtected;

    @BeforeParameterizedClassInvocation
    static void start(boolean isProtected, @TempDir Path folder) throws IOException {
        cluster = InProcess.cluster(3);
        String authority = isProtected ? ClientAccess.protect(cluster, folder) : "";
        access = ClientAccess.to(InProcess.uris(cluster.start()), authority);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        cluster.close();
    }

    /** Every command that has something to do with keys, and those for the state of the cluster. */
    @Test
    void when_etcdctlIsGivenTheNodes_then_itPrintsWhatItPrintsWithEtcd() throws Exception {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        Map<String, String> environment =
                new HashMap<>(Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", access.endpoints()));
        if (isProtected) {
            environment.put("ETCDCTL_CACERT", access.authority());
            environment.put("ETCDCTL_USER", ClientAccess.USER + ":" + access.secret());
        }
        Tool run = Tool.run(Clusters.LONG_PATIENCE, environment, List.of("bash", file("etcdctl.sh")));
        assertEquals(Files.readString(Path.of(file("etcdctl.txt"))), run.output(), run::messages);
        assertEquals(0, run.exitCode(), run::messages);
    }

    @Test
    void when_aPythonProgramIsGivenANode_then_itWorks() throws Exception {
        assumeTrue(Python.has("etcd3"), "Python has no module etcd3: apt-get install python3-etcd3");
        URI node = InProcess.uris(cluster).get(1);
        List<String> command =
                new ArrayList<>(List.of(Python.PROGRAM, file("client.py"), node.getHost(), "" + node.getPort()));
        if (isProtected) {
            command.addAll(List.of(access.authority(), ClientAccess.USER, access.secret()));
        }
        Tool.run(Clusters.LONG_PATIENCE, Map.of(), command).checked();
    }

    /** jetcd needs another Netty than this project, so it has a class path of its own. */
    @Test
    void when_aJavaProgramIsGivenTheNodes_then_itWorks(@TempDir Path folder) throws Exception {
        Path classPath = folder.resolve("classpath");
        String maven = "mvn --batch-mode --quiet -f " + file("jetcd/pom.xml")
                + " org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile="
                + classPath;
        Tool.run(Clusters.LONG_PATIENCE, Map.of(), List.of(maven.split(" ", -1)))
                .checked();
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> command = new ArrayList<>(List.of(
                java.toString(),
                Clusters.QUICK_JVM,
                "-cp",
                Files.readString(classPath).strip(),
                file("jetcd/Program.java"),
                access.endpoints()));
        if (isProtected) {
            command.addAll(List.of(access.authority(), ClientAccess.USER, access.secret()));
        }
        Tool.run(Clusters.LONG_PATIENCE, Map.of(), command).checked();
    }

    private static String file(String name) throws Exception {
        URL url = Objects.requireNonNull(EtcdClientsIT.class.getResource("/etcd/" + name));
        return Path.of(url.toURI()).toString();
    }
}
