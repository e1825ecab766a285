package io.trivet.torture.etcd;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a client must know of a cluster.
 *
 * @param addresses of its nodes
 * @param authority the file with the CA's certificate; empty without TLS
 * @param secret of the user {@link #USER}; empty without TLS and tokens
 */
record ClientAccess(List<URI> addresses, String authority, String secret) {
    static final String USER = "shop";

    private static final String ALLOWED = "[{\"access\": \"write\", \"prefix\": \"\"}, {\"access\": \"operate\"}]";

    /** For a server without TLS and tokens. */
    static ClientAccess open(URI address) {
        return new ClientAccess(List.of(address), "", "");
    }

    /** Makes a token where the cluster has TLS and tokens: for all keys, and to operate the cluster. */
    static ClientAccess to(LocalCluster cluster) throws IOException {
        List<URI> addresses = cluster.nodes().stream().map(NodeProcess::http).toList();
        NodeProcess node = cluster.nodes().get(0);
        if (!addresses.get(0).getScheme().equals("https")) {
            return new ClientAccess(addresses, "", "");
        }
        List<String> command = List.of(
                "curl",
                "-sSf",
                "--cacert",
                authority(node),
                "-H",
                "Authorization: Bearer " + rootToken(node),
                node.http() + "/v1/auth/tokens",
                "-d",
                "{\"name\": \"" + USER + "\", \"allow\": " + ALLOWED + "}");
        String answer = Tool.run(Clusters.PATIENCE, Map.of(), command).checked().output();
        String secret = new ObjectMapper().readTree(answer).path("token").asText();
        return new ClientAccess(addresses, authority(node), secret);
    }

    boolean isProtected() {
        return !secret.isEmpty();
    }

    /** The addresses with commas between. */
    String endpoints() {
        return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /** The section {@code etcd3} of Patroni's configuration. */
    String patroni() {
        String hosts = addresses.stream().map(URI::getAuthority).collect(Collectors.joining(", "));
        String more = isProtected()
                ? ", protocol: https, cacert: " + authority + ", username: " + USER + ", password: " + secret
                : "";
        return "{hosts: [" + hosts + "]" + more + "}";
    }

    /** The file with the certificate of the CA. */
    static String authority(NodeProcess node) {
        return option(node, "--ca");
    }

    static String rootToken(NodeProcess node) throws IOException {
        return Files.readString(Path.of(option(node, "--token-file")));
    }

    private static String option(NodeProcess node, String name) {
        return node.endpoint().get(node.endpoint().indexOf(name) + 1);
    }
}
