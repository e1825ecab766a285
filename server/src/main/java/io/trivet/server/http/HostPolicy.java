package io.trivet.server.http;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops DNS rebinding: the owner of a web page makes its name resolve to the node, whose API is then of the page's own site
 * for the browser and for {@link OriginPolicy}. The page cannot hide that name in {@code Host}, so only names that no
 * stranger can own are served. A page has no token, the node has no certificate for its name, and browsers speak HTTP/2
 * only over TLS: so only plaintext HTTP/1 without tokens needs this. Thread-safe.
 */
final class HostPolicy {
    /** Domains that public DNS does not delegate (RFC 6761, 6762 with its appendix G, and 8375), and those of clusters. */
    private static final List<String> PRIVATE_DOMAINS = List.of(
            ".localhost",
            ".local",
            ".internal",
            ".svc",
            ".localdomain",
            ".home.arpa",
            ".lan",
            ".home",
            ".corp",
            ".intranet",
            ".private",
            ".consul");

    private static final String ANY = "*";

    private final NodeConfig config;
    private final Supplier<List<Member>> members;

    /** Whole names, and domains with a leading dot. Renewed when a name is not among them, as members change. */
    private volatile String[] names;

    /** @param members the cluster's current members, beside those of the configuration */
    HostPolicy(NodeConfig config, Supplier<List<Member>> members) {
        this.config = config;
        this.members = members;
        this.names = names(List.of());
    }

    /**
     * Checks a request that is served without a token.
     *
     * @throws ProblemException 403 when it may come from a stranger's page
     */
    void check(HttpServerExchange exchange) {
        if (exchange.getConnection() instanceof HttpServerConnection && !"https".equals(exchange.getRequestScheme())) {
            String host = exchange.getRequestHeaders().getFirst(Headers.HOST);
            if (!allows(host)) {
                throw ErrorResponses.foreignHost(host);
            }
        }
    }

    /** Allocates nothing for a name that it has allowed before. Every browser sends a {@code Host}. */
    boolean allows(@Nullable String host) {
        if (host == null || host.startsWith("[")) {
            return true;
        }
        int colon = host.lastIndexOf(':');
        int port = colon < 0 ? host.length() : colon;
        int end = host.startsWith(".", port - 1) ? port - 1 : port;
        int dot = host.lastIndexOf('.', end - 1);
        if (dot < 0 || isNumber(host, dot + 1, end) || isAmong(names, host, end)) {
            return true;
        }
        String[] current = names(members.get());
        names = current;
        return isAmong(current, host, end);
    }

    /** A browser takes a host that ends with a number for an IPv4 address, and never resolves it. */
    private static boolean isNumber(String host, int start, int end) {
        for (int i = start; i < end; i++) {
            if (host.charAt(i) < '0' || host.charAt(i) > '9') {
                return false;
            }
        }
        return start < end;
    }

    private static boolean isAmong(String[] names, String host, int end) {
        for (String name : names) {
            int start = end - name.length();
            boolean fits = name.startsWith(".") ? start > 0 : start == 0;
            if ((fits && host.regionMatches(true, start, name, 0, name.length())) || name.equals(ANY)) {
                return true;
            }
        }
        return false;
    }

    private String[] names(List<Member> current) {
        List<String> all = new ArrayList<>(PRIVATE_DOMAINS);
        all.addAll(config.http().allowedHosts());
        all.add(config.http().listen().host());
        Stream.concat(config.members().stream(), current.stream())
                .flatMap(member -> Stream.of(member.http().host(), member.raft().host()))
                .forEach(host -> {
                    all.add(host);
                    all.addAll(inKubernetes(host));
                });
        return all.stream().distinct().toArray(String[]::new);
    }

    /**
     * The names that follow from a member at {@code POD.SERVICE.NAMESPACE.svc.DOMAIN}: those of all services in that domain,
     * and the short ones of its own. Clients use a service beside the headless one, such as {@code trivet.NAMESPACE} beside
     * {@code trivet-nodes}. The namespace is no domain here, as it may be a public one, such as {@code dev}.
     */
    private static List<String> inKubernetes(String host) {
        List<String> labels = List.of(host.split("\\.", -1));
        int svc = labels.indexOf("svc");
        if (svc < 2) {
            return List.of();
        }
        String service = labels.get(svc - 2);
        String namespace = "." + labels.get(svc - 1);
        int dash = service.lastIndexOf('-');
        return List.of(
                "." + String.join(".", labels.subList(svc, labels.size())),
                String.join(".", labels.subList(0, svc)),
                service + namespace,
                (dash < 0 ? service : service.substring(0, dash)) + namespace);
    }
}
