package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configurations of docs/proxies.md pass on our own API and that of etcd, also after the leader was killed. */
@Tag("release:etcd")
class ProxyPageIT {
    private static final String PAGE = "docs/proxies.md";
    private static final String HTTP2 = "listen 443 ssl http2;";

    @TempDir
    private Path folder;

    private final List<Integer> ports = FreePorts.some(3);
    private final String http = "127.0.0.1:" + ports.get(0);
    private final String https = "127.0.0.1:" + ports.get(1);

    @BeforeEach
    void makeCertificate() throws IOException {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=proxy -addext subjectAltName=IP:127.0.0.1 -keyout "
                + file("trivet.key") + " -out " + file("trivet.crt"));
        Files.writeString(
                file("trivet.pem"), Files.readString(file("trivet.crt")) + Files.readString(file("trivet.key")));
    }

    @Test
    void when_nginxIsConfiguredAsThePageSays_then_itPassesOnBothApis() throws IOException {
        assumeTrue(Tool.installed("nginx"), "there is no nginx: apt-get install nginx");
        String grpc = "127.0.0.1:" + ports.get(2); // this nginx may be older than the one that speaks both without TLS
        String page = Page.block(PAGE, "nginx")
                .replace("listen 80;", "listen " + http + ";")
                .replace(HTTP2, HTTP2.replace("443", https) + " listen " + grpc + " http2;")
                .replace("/etc/nginx/", folder + "/");
        String start =
                "daemon off; pid %1$s/pid; error_log %1$s/log; events {}\nhttp { access_log off;\n".formatted(folder);
        String temporary =
                "client_body_temp_path %1$s/b; proxy_temp_path %1$s/p; fastcgi_temp_path %1$s/f; uwsgi_temp_path %1$s/u; scgi_temp_path %1$s/s;\n"
                        .formatted(folder);
        check(
                start + temporary + page + "}\n",
                List.of("nginx", "-e", file("log").toString(), "-c"),
                grpc,
                32_000);
    }

    @Test
    void when_haproxyIsConfiguredAsThePageSays_then_itPassesOnBothApis() throws IOException {
        assumeTrue(Tool.installed("haproxy"), "there is no HAProxy: apt-get install haproxy");
        String page = Page.block(PAGE, "haproxy")
                .replace("bind :80", "bind " + http)
                .replace("bind :443", "bind " + https)
                .replace("/etc/haproxy/", folder + "/");
        check(page, List.of("haproxy", "-db", "-f"), http, 2_000);
    }

    /**
     * @param grpc where the proxy speaks gRPC without TLS
     * @param keyBytes the length of binary keys that it must pass
     */
    private void check(String page, List<String> command, String grpc, int keyBytes) throws IOException {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("proxy", 3).steady())) {
            String configuration = page;
            for (int i = 0; i < cluster.nodes().size(); i++) {
                configuration = configuration.replace(
                        "10.0.0." + (i + 1) + ":8001",
                        cluster.nodes().get(i).http().getAuthority());
            }
            Path written = Files.writeString(file("proxy.conf"), configuration);
            List<String> words = new ArrayList<>(command);
            words.add(written.toString());
            Process proxy = new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(file("output").toFile())
                    .start();
            try {
                call(grpc);
                String key = "key=$(printf %%FF%.0s $(seq " + keyBytes + ")); ";
                run(key + "curl -sf -d v http://" + http + "/v1/kv/$key");
                run(key + "curl -sfG -d start=$key -d end=$key%FF http://" + http + "/v1/kv");
                NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
                leader.kill9();
                cluster.awaitLeader(Clusters.PATIENCE, other -> other != leader);
                call(grpc);
            } finally {
                proxy.destroy();
                proxy.onExit().join();
            }
        }
    }

    private void call(String grpc) {
        String curl = "curl -sf --cacert " + file("trivet.crt") + " ";
        for (String address : List.of("http://" + http, "https://" + https)) {
            Poll.until(
                    address + " serves", () -> tool(curl + address + "/readyz").exitCode() == 0);
            Poll.until(
                    address + " takes a write", // nginx repeats none that may have been sent to a node that is down
                    Clusters.PATIENCE,
                    () -> tool(curl + address + "/v1/kv/a%2F..%2Fb -X PUT -d " + address)
                                    .exitCode()
                            == 0);
            assertEquals(address, run(curl + address + "/v1/kv/a%2F..%2Fb"));
        }
        for (String address : List.of("http://" + grpc, "https://" + https)) {
            String etcdctl = "etcdctl --dial-timeout=30s --command-timeout=30s --cacert=" + file("trivet.crt")
                    + " --endpoints=" + address + " ";
            Poll.until(
                    address + " serves gRPC", () -> tool(etcdctl + "get ready").exitCode() == 0);
            assertEquals("OK", run(etcdctl + "put k " + address));
            assertEquals("k\n" + address, run(etcdctl + "get k"));
            String watch = "exec 3< <(" + etcdctl + "watch --rev=1 k); grep -m1 -x " + address + " <&3; kill $!";
            assertEquals(address, run(watch));
            assertEquals("locked", run(etcdctl + "lock printer echo locked"));
        }
    }

    private static Tool tool(String command) {
        return Tool.run(Clusters.PATIENCE, Map.of("ETCDCTL_API", "3"), List.of("bash", "-c", command));
    }

    private static String run(String command) {
        return tool(command).checked().output().strip();
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
