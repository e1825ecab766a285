package io.trivet.server.archive.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the proxy of the environment, or else the JVM's. The SDK's parser needs a scheme, and logs a malformed URL with its password.
 * Thread-safe.
 */
final class S3Proxy extends ProxySelector {
    private static final String LOOPBACK = "localhost,127.0.0.0/8,0.0.0.0,::1,";

    /** A proxy's URL. Unlike {@link URI}, it allows an underscore in the host, and anything in the password. */
    private static final Pattern URL = Pattern.compile(
            "(?i)(?:http://|(?!\\w+://))(?:(?<user>.*)@)?(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>\\d{1,5}))?/*");

    private final AwsSettings settings;

    /** @param authorization the value of the {@code Proxy-Authorization} header */
    record Route(String host, int port, @Nullable String authorization) {
        @Override
        public String toString() {
            return "the proxy " + host + ":" + port;
        }
    }

    S3Proxy(AwsSettings settings) {
        this.settings = settings;
    }

    /**
     * The proxy for a server, or null if the environment has none for it. An invalid variable is an error only if it
     * applies to this server.
     */
    @Nullable Route route(URI server) {
        String name = server.getScheme() + "_proxy";
        String text = settings.variable(name, name.toUpperCase(Locale.ROOT));
        String exempt = LOOPBACK + Objects.requireNonNullElse(settings.variable("no_proxy", "NO_PROXY"), "");
        if (text == null
                || Stream.of(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .anyMatch(entry -> covers(entry, server))) {
            return null;
        }
        Matcher url = URL.matcher(text);
        int port = url.matches() ? Integer.parseInt(Objects.requireNonNullElse(url.group("port"), "80")) : 0;
        if (port == 0 || port > 0xFFFF) {
            throw new UncheckedIOException(AwsSettings.refused(name + " or " + name.toUpperCase(Locale.ROOT)
                    + " is not like http://[USER:PASSWORD@]HOST:PORT; SOCKS, and TLS to the proxy, are not supported"));
        }
        String user = url.group("user");
        return new Route(url.group("host"), port, user == null ? null : basic(user.contains(":") ? user : user + ":"));
    }

    private static String basic(String user) {
        String escaped = user.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString(URLDecoder.decode(escaped, UTF_8).getBytes(UTF_8));
    }

    /**
     * Whether a {@code no_proxy} entry matches a server. A name also matches its subdomains. Names are never resolved.
     */
    private static boolean covers(String entry, URI server) {
        int port = server.getPort() >= 0 ? server.getPort() : server.getScheme().equals("https") ? 443 : 80;
        String pattern = entry.replaceAll("^([^:]*|\\[.*]):" + port + "$", "$1").replaceAll("^\\*?\\.|\\.$", "");
        String[] block = pattern.split("/(?=\\d{1,3}$)", 2);
        byte[] network = NetUtil.createByteArrayFromIpAddressString(block[0]);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(server.getHost());
        if (network == null || address == null || network.length != address.length) {
            return pattern.equals("*") || ("." + server.getHost().replaceAll("\\.$", "")).endsWith("." + pattern);
        }
        int freeBits = block.length == 1 ? 0 : 8 * address.length - Integer.parseInt(block[1]);
        return new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= freeBits;
    }

    @Override
    public List<Proxy> select(URI server) {
        Route route = route(server);
        return route == null
                ? getDefault().select(server)
                : List.of(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(route.host, route.port)));
    }

    @Override
    public void connectFailed(URI server, SocketAddress proxy, IOException failure) {}
}
