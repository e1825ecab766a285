package io.trivet.bench.cluster;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.torture.cluster.Tool;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Certificates like those that kubeadm creates for etcd, and the options that require them: RSA keys of 2,048 bits, one CA,
 * and a certificate each for serving, for peers and for the API server. All members are on loopback, so they share theirs.
 */
public final class KubeadmCertificates {
    private static final String CLIENT = "apiserver-etcd-client";

    private final Path directory;

    private KubeadmCertificates(Path directory) {
        this.directory = directory;
    }

    /**
     * Creates the certificates with openssl below {@code parent}. Clients that this JVM creates from now on use them.
     */
    public static KubeadmCertificates create(Path parent) throws IOException {
        KubeadmCertificates made = new KubeadmCertificates(ProcessGroup.emptyDirectory(parent, "pki"));
        made.issue("ca", List.of("-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=keyCertSign"));
        made.sign("server", "serverAuth,clientAuth");
        made.sign("peer", "serverAuth,clientAuth");
        made.sign(CLIENT, "clientAuth");
        SslContext client = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(new File(made.certificate(CLIENT)), new File(made.key(CLIENT)))
                .trustManager(new File(made.certificate("ca")))
                .build();
        SSLContext.setDefault(((JdkSslContext) client).context());
        return made;
    }

    /** The settings of a Trivet node, as in docs/kubernetes.md. */
    public Map<String, String> trivetSettings() {
        return Map.of("http.tls", section("server", "client_ca"), "raft.tls", section("peer", "ca"));
    }

    /** The environment in which {@code bin/trivet} and {@code etcdctl} are clients. */
    public Map<String, String> variables() {
        return Map.of(
                "TRIVET_CA", certificate("ca"),
                "TRIVET_CERT", certificate(CLIENT),
                "TRIVET_KEY", key(CLIENT),
                "ETCDCTL_CACERT", certificate("ca"),
                "ETCDCTL_CERT", certificate(CLIENT),
                "ETCDCTL_KEY", key(CLIENT));
    }

    List<String> etcdOptions() {
        return List.of(
                "--cert-file=" + certificate("server"),
                "--key-file=" + key("server"),
                "--client-cert-auth=true",
                "--trusted-ca-file=" + certificate("ca"),
                "--peer-cert-file=" + certificate("peer"),
                "--peer-key-file=" + key("peer"),
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=" + certificate("ca"));
    }

    List<String> apiServerOptions() {
        return List.of(
                "--etcd-cafile=" + certificate("ca"),
                "--etcd-certfile=" + certificate(CLIENT),
                "--etcd-keyfile=" + key(CLIENT));
    }

    private String section(String name, String authority) {
        return "{certificate: \"" + certificate(name) + "\", key: \"" + key(name) + "\", " + authority + ": \""
                + certificate("ca") + "\"}";
    }

    private void sign(String name, String uses) {
        List<String> options = new ArrayList<>(List.of("-CA", certificate("ca"), "-CAkey", key("ca")));
        options.addAll(List.of("-addext", "extendedKeyUsage=" + uses));
        options.addAll(List.of("-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"));
        issue(name, options);
    }

    private void issue(String name, List<String> options) {
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-config", "/dev/null", "-x509", "-noenc"));
        command.addAll(List.of("-newkey", "rsa:2048", "-subj", "/CN=" + name));
        command.addAll(List.of("-keyout", key(name), "-out", certificate(name)));
        command.addAll(options);
        Tool.system(command.toArray(String[]::new));
    }

    private String certificate(String name) {
        return directory.resolve(name + ".crt").toString();
    }

    private String key(String name) {
        return directory.resolve(name + ".key").toString();
    }
}
