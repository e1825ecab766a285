package io.trivet.server.archive.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.net.PercentCodec;
import org.jspecify.annotations.Nullable;

/**
 * Selects the proxy of the environment, or else the JVM's. The SDK's own selection ignores a proxy without a scheme,
 * knows neither domains nor networks in {@code NO_PROXY}, and sends loopback traffic to the proxy. Thread-safe.
 */
final class ProxyRoutes extends SystemDefaultRoutePlanner {
    private static final String LOOPBACK = "localhost,127.0.0.0/8,0.0.0.0,::1,";

    /** A proxy's URL. Unlike {@link java.net.URI}, it allows an underscore in the host, and anything in the password. */
    private static final Pattern URL =
            Pattern.compile("(?i)(?:http://|(?!\\w+://))(?:(?<user>[^:]*):?(?<password>.*)@)?"
                    + "(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>\\d{1,5}))?/*");

    private final S3Options options;
    private volatile @Nullable HttpHost latest;

    ProxyRoutes(S3Options options) {
        super(null);
        this.options = options;
    }

    /** Names the proxy of the latest request in a message. Empty without a proxy. */
    String via() {
        HttpHost proxy = latest;
        return proxy == null ? "" : " via the proxy " + proxy.toHostString();
    }

    /** An invalid variable is an error only if it applies to this server. */
    @Override
    protected @Nullable HttpHost determineProxy(HttpHost server, HttpContext context) throws HttpException {
        String name = server.getSchemeName() + "_proxy";
        String text = options.variable(name, name.toUpperCase(Locale.ROOT));
        String exempt = LOOPBACK + Objects.requireNonNullElse(options.variable("no_proxy", "NO_PROXY"), "");
        boolean isExempt =
                Stream.of(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+")).anyMatch(entry -> covers(entry, server));
        HttpHost proxy = text == null || isExempt ? super.determineProxy(server, context) : use(name, text, context);
        latest = proxy;
        return proxy;
    }

    /** Sends the password without a challenge, because an upload cannot be repeated after one. */
    private static HttpHost use(String variable, String text, HttpContext context) {
        Matcher url = URL.matcher(text);
        int port = url.matches() ? Integer.parseInt(Objects.requireNonNullElse(url.group("port"), "80")) : 0;
        if (port == 0 || port > 0xFFFF) {
            throw new UncheckedIOException(BucketException.refused(variable + " or " + variable.toUpperCase(Locale.ROOT)
                    + " is not like http://[USER:PASSWORD@]HOST:PORT; SOCKS, and TLS to the proxy, are not supported"));
        }
        HttpHost proxy = new HttpHost(url.group("host"), port);
        if (url.group("user") != null) {
            BasicScheme basic = new BasicScheme();
            basic.initPreemptive(new UsernamePasswordCredentials(
                    PercentCodec.decode(url.group("user"), UTF_8),
                    PercentCodec.decode(url.group("password"), UTF_8).toCharArray()));
            HttpClientContext.cast(context).resetAuthExchange(proxy, basic);
        }
        return proxy;
    }

    /**
     * Whether a {@code no_proxy} entry matches a server. A name also matches its subdomains. Names are never resolved.
     */
    private static boolean covers(String entry, HttpHost server) {
        int port = DefaultSchemePortResolver.INSTANCE.resolve(server);
        String pattern = entry.replaceAll("^([^:]*|\\[.*]):" + port + "$", "$1").replaceAll("^\\*?\\.|\\.$", "");
        String[] block = pattern.split("/(?=\\d{1,3}$)", 2);
        byte[] network = NetUtil.createByteArrayFromIpAddressString(block[0]);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(server.getHostName());
        if (network == null || address == null || network.length != address.length) {
            return pattern.equals("*") || ("." + server.getHostName().replaceAll("\\.$", "")).endsWith("." + pattern);
        }
        int freeBits = block.length == 1 ? 0 : 8 * address.length - Integer.parseInt(block[1]);
        return new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= freeBits;
    }
}
