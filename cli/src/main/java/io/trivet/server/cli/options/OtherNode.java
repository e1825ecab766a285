package io.trivet.server.cli.options;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Finds a node on this machine that is not a member of the installed cluster. Any program may be listening on the port,
 * so no token is sent.
 */
final class OtherNode {
    private static final int TIMEOUT_MILLIS = 1000;
    private static final int TITLE_WITHIN_BYTES = 128;

    private OtherNode() {}

    static Optional<URI> find(List<URI> candidates, List<URI> members) {
        return candidates.stream()
                .filter(candidate -> members.stream()
                        .noneMatch(member -> member.getAuthority().equals(candidate.getAuthority())))
                .filter(OtherNode::isNode)
                // last, because DNS may be slow
                .filter(node -> members.stream().noneMatch(member -> resolvesTo(member, node)))
                .findFirst();
    }

    private static boolean isNode(URI candidate) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    candidate.resolve("/openapi.json").toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Connection", "close");
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readNBytes(TITLE_WITHIN_BYTES), StandardCharsets.UTF_8).contains("\"Trivet\"");
            }
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean resolvesTo(URI member, URI node) {
        try {
            return member.getPort() == node.getPort()
                    && List.of(InetAddress.getAllByName(member.getHost()))
                            .contains(InetAddress.getAllByName(node.getHost())[0]);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
