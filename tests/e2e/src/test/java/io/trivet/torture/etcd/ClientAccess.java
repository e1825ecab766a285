package io.trivet.torture.etcd;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.junit.TrivetCluster;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Page;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    /** Makes a token where the cluster has TLS and tokens. */
    static ClientAccess to(LocalCluster cluster) throws IOException {
        List<URI> addresses = cluster.nodes().stream().map(NodeProcess::http).toList();
        List<String> options = cluster.nodes().get(0).endpoint();
        return to(addresses, options.contains("--ca") ? options.get(options.indexOf("--ca") + 1) : "");
    }

    /** Makes a token unless the authority is empty: for all keys, and to operate the cluster. */
    static ClientAccess to(List<URI> addresses, String authority) throws IOException {
        if (authority.isEmpty()) {
            return new ClientAccess(addresses, "", "");
        }
        String root = "Authorization: Bearer " + ClusterSpec.ROOT_TOKEN;
        String token = "{\"name\": \"" + USER + "\", \"allow\": " + ALLOWED + "}";
        String tokens = addresses.get(0) + "/v1/auth/tokens";
        Tool made = Tool.of("curl", "-sSf", "--cacert", authority, "-H", root, tokens, "-d", token)
                .checked();
        String secret = new ObjectMapper().readTree(made.output()).path("token").asText();
        return new ClientAccess(addresses, authority, secret);
    }

    /** Gives a cluster TLS and tokens before its start. Returns the file with the CA's certificate. */
    static String protect(TrivetCluster cluster, Path folder) throws IOException {
        String members = "members: [{id: all, raft: '127.0.0.1:1', http: '127.0.0.1:2'}]";
        Path config = Files.writeString(folder.resolve("members.yaml"), members);
        Tool.of("bin/trivet", "certs", folder, "--config", config).checked();
        for (String port : List.of("http", "raft")) {
            cluster.set(port + ".tls.certificate", folder.resolve("all.crt"));
            cluster.set(port + ".tls.key", folder.resolve("all.key"));
        }
        String authority = folder.resolve("ca.crt").toString();
        cluster.set("raft.tls.ca", authority).set("auth.root_token", ClusterSpec.ROOT_TOKEN);
        return authority;
    }

    boolean isProtected() {
        return !secret.isEmpty();
    }

    /** The addresses with commas between. */
    String endpoints() {
        return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /** The section {@code etcd3} of Patroni's configuration. With TLS, it is that of the manual. */
    String patroni() {
        String hosts = addresses.stream().map(URI::getAuthority).collect(Collectors.joining(", "));
        if (!isProtected()) {
            return "etcd3: {hosts: [" + hosts + "]}";
        }
        return Page.block("docs/etcd.md", "yaml")
                .replaceAll("hosts: .*", "hosts: [" + hosts + "]")
                .replace("/etc/patroni/trivet-ca.crt", authority)
                .replace("username: patroni", "username: " + USER)
                .replace("SECRET", secret);
    }
}
