package io.trivet.server.cli.options;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetClientBuilder;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.http.BearerToken;
import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.SystemClock;
import io.trivet.client.http.Transport;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Secret;
import io.trivet.server.config.SecretFile;
import io.trivet.server.text.NodeUrl;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The nodes that a command connects to, and its credentials for them. It tries them in order until one responds. The user or a
 * configuration has named each: any program may be listening on a default port.
 */
public final class Endpoints {
    /** A timeout that allows for an election. */
    public static final Duration ELECTION = Duration.ofSeconds(30);

    /**
     * The connect timeout for a single node: a JVM's first handshake may take this long on a busy machine. With several
     * nodes, the next is tried sooner.
     */
    private static final Duration HANDSHAKE = Duration.ofSeconds(10);

    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private final Map<String, String> environment;
    private final @Nullable Path installedConfig;

    /** What {@link #configFile} describes; null until that was read. */
    private @Nullable InstalledNode described;

    /** Null until it is needed. */
    private @Nullable Supplier<String> tokens;

    @Option(
            names = "--endpoint",
            paramLabel = "HOST:PORT",
            description = {
                "a node to connect to, with https:// for TLS; may be repeated",
                "The default is the members in --config, or else the nodes in TRIVET_ENDPOINT (separated by commas or spaces), or else the members in"
                        + " the file TRIVET_CONFIG, in a package's /etc/trivet/trivet.yaml, or of a checkout's running cluster."
            })
    private List<String> given = List.of();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "a configuration, whose members are the endpoints. It also supplies their CA, and the root token if you may read its file")
    private @Nullable Path config;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "for https://: the CA of the nodes, in PEM; or TRIVET_CA, or else the configuration's, or else the JVM's trust store")
    private @Nullable Path authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "your client certificate, in PEM, for mutual TLS; or TRIVET_CERT")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "the private key of that certificate; or TRIVET_KEY")
    private @Nullable Path key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "a file with your token, if the nodes require one; or TRIVET_TOKEN_FILE, or the token itself in TRIVET_TOKEN")
    private @Nullable Path tokenFile;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    public Endpoints() {
        this(System.getenv(), InstalledNode.configuration());
    }

    /** @param installedConfig the configuration that goes with this program, if any */
    Endpoints(Map<String, String> environment, @Nullable Path installedConfig) {
        this.environment = environment;
        this.installedConfig = installedConfig;
    }

    /** Returns null if it is not set. An empty one is refused, as the default may be another cluster, or the root token. */
    private @Nullable String variable(String name) {
        String value = environment.get(name);
        if (value != null && value.isEmpty()) {
            throw misuse(name + " is empty; give it a value, or unset it");
        }
        return value;
    }

    private @Nullable Path orVariable(@Nullable Path option, String name) {
        String value = option == null ? variable(name) : null;
        return value == null ? option : Path.of(value);
    }

    private @Nullable Path authorities() {
        return orVariable(authorities, "TRIVET_CA");
    }

    private @Nullable Path certificate() {
        return orVariable(certificate, "TRIVET_CERT");
    }

    private ParameterException misuse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private void warn(String message) {
        spec.commandLine().getErr().println("trivet: " + message);
        spec.commandLine().getErr().flush();
    }

    /** Whether the command line names any endpoints. */
    public boolean areGiven() {
        return !given.isEmpty() || config != null;
    }

    /**
     * The nodes to try, in order; at least one.
     *
     * @throws ParameterException when one is not the address of a node, or nothing names any
     * @throws ConfigException when the configuration cannot be read
     */
    public List<URI> all() throws ConfigException {
        if (!given.isEmpty()) {
            return parse("--endpoint", String.join(",", given));
        }
        String listed = config == null ? variable("TRIVET_ENDPOINT") : null;
        if (listed != null) {
            return parse("TRIVET_ENDPOINT", listed);
        }
        Path file = configFile();
        InstalledNode found = configuredNode();
        if (found == null) {
            throw misuse((file == null ? "no node is named" : file + " has neither members nor http.listen")
                    + "; name one as in --endpoint 127.0.0.1:8080, or set TRIVET_ENDPOINT or TRIVET_CONFIG");
        }
        return areChosen()
                ? ConfigLoader.endpoints(found.file()).stream()
                        .map(NodeUrl::parse)
                        .toList()
                : found.endpoints();
    }

    /** Whether the command line or the environment names the nodes. */
    private boolean areChosen() {
        return areGiven() || variable("TRIVET_ENDPOINT") != null || variable("TRIVET_CONFIG") != null;
    }

    private @Nullable Path configFile() {
        Path chosen = orVariable(config, "TRIVET_CONFIG");
        return chosen != null ? chosen : installedConfig;
    }

    private synchronized @Nullable InstalledNode configuredNode() throws ConfigException {
        Path file = configFile();
        if (described == null && file != null) {
            described = InstalledNode.read(file);
        }
        return described;
    }

    /** The node whose CA and root token are the defaults. Null unless its configuration lists all endpoints: no other server gets its token. */
    private @Nullable InstalledNode listingNode() {
        try {
            InstalledNode found = configuredNode();
            return found != null && found.endpoints().containsAll(all()) ? found : null;
        } catch (ConfigException e) { // endpoints that the user has named work without it
            return null;
        }
    }

    /**
     * Returns a client that tries these nodes in order.
     *
     * @param timeout how long a call may take, including retries
     * @throws ParameterException when a file named in the options cannot be used
     */
    public TrivetClient connect(Duration timeout) throws ConfigException {
        return client(all()).failFast().timeout(timeout).build();
    }

    /** Returns a client for changes to the cluster, with a timeout that allows for an election. */
    public TrivetClient connect() throws ConfigException {
        return connect(ELECTION);
    }

    /** Returns a client for one node, without retries. */
    public TrivetClient connectTo(URI node) {
        return client(List.of(node)).repeats(false).build();
    }

    /**
     * Sends one GET request to a node, without retries, and returns the raw response. Cancelling the future aborts the
     * call.
     */
    public CompletableFuture<CallResult> get(URI node, String path, Duration timeout) {
        String token = token();
        Transport transport = new Transport(List.of(node), tls(), timeout, () -> token, false, true, new SystemClock());
        CompletableFuture<CallResult> response = transport.send(new Call(Call.Kind.READ, "GET", path, timeout)
                .preparedIn(timeout)
                .withoutTimeoutParameter());
        response.whenComplete((given, failure) -> transport.close());
        return response;
    }

    /** Opens a transport to all nodes, for a call that the client has no method for. */
    public Transport transport(Duration connectTimeout) throws ConfigException {
        return new Transport(all(), tls(), connectTimeout, tokens(), true, true, new SystemClock());
    }

    /** Like {@link #connect()}, but tries the node that sent a status first, and then the other members. */
    public TrivetClient connectToMembers(ClusterStatus status) {
        URI first = status.node();
        Stream<URI> members =
                status.members().stream().map(member -> URI.create(first.getScheme() + "://" + member.http()));
        return client(Stream.concat(Stream.of(first), members).distinct().toList())
                .timeout(ELECTION)
                .build();
    }

    private TrivetClientBuilder client(List<URI> nodes) {
        TrivetClientBuilder builder = TrivetClient.builder(
                        nodes.stream().map(URI::toString).toArray(String[]::new))
                .inOrder()
                .token(tokens());
        if (nodes.size() == 1) {
            builder.connectTimeout(HANDSHAKE);
        }
        SSLContext tls = tls();
        return tls == null ? builder : builder.sslContext(tls);
    }

    /** The configuration file that supplies the endpoints, or null. */
    public @Nullable Path config() {
        return areChosen() ? config : installedConfig;
    }

    /** The token that its file has now. Empty if there is none. */
    String token() {
        return tokens().get();
    }

    /** Supplies the token for each request, and follows the rotations of its file. */
    public synchronized Supplier<String> tokens() {
        if (tokens == null) {
            tokens = findToken();
        }
        return tokens;
    }

    /** The root token is for a user who has offered no other login. A client certificate may be one. */
    private Supplier<String> findToken() {
        Path file = orVariable(tokenFile, "TRIVET_TOKEN_FILE");
        String text = tokenFile == null ? variable("TRIVET_TOKEN") : null;
        if (text != null) {
            if (file != null) {
                throw misuse("TRIVET_TOKEN and TRIVET_TOKEN_FILE are both set; unset one, or give --token-file");
            } else if (!Secret.isToken(text.strip())) {
                throw misuse("TRIVET_TOKEN must have one token, " + Secret.FORM + ", and no placeholder such as null");
            }
            return BearerToken.fixed(text);
        } else if (file == null && !hasCertificate()) {
            InstalledNode node = listingNode();
            file = node == null ? null : node.rootTokenFile();
        }
        if (file == null) {
            return () -> "";
        }
        try {
            return new FileToken(file);
        } catch (IOException e) {
            throw misuse("cannot read the token in " + SecretFile.shown(file) + ": " + Disk.reason(e));
        }
    }

    /** The TLS context with the trusted CAs and the client certificate; null for the JVM's default. */
    public @Nullable SSLContext tls() {
        return tls(installedAuthorities(), null, null);
    }

    /** Like {@link #tls()}, without the client certificate. */
    public @Nullable SSLContext anonymousTls() {
        return anonymousTls(installedAuthorities());
    }

    private @Nullable Path installedAuthorities() {
        InstalledNode node = authorities() == null ? listingNode() : null;
        // A copy of a server's configuration names files that this machine lacks.
        return node == null ? null : node.authorities(areChosen() ? _ -> {} : this::warn);
    }

    /** The TLS context for another server. Each non-null file replaces the one in these options. */
    public @Nullable SSLContext tls(
            @Nullable Path otherAuthorities, @Nullable Path otherCertificate, @Nullable Path otherKey) {
        Path trusted = otherAuthorities != null ? otherAuthorities : authorities();
        Path own = otherCertificate != null ? otherCertificate : certificate();
        Path ownKey = otherKey != null ? otherKey : orVariable(key, "TRIVET_KEY");
        if ((own == null) != (ownKey == null)) {
            throw misuse("--cert and --key go together");
        }
        return context(trusted, own, ownKey);
    }

    /** Whether these options name a client certificate. */
    public boolean hasCertificate() {
        return certificate() != null;
    }

    /** The TLS context without the client certificate. A non-null file replaces the CAs in these options. */
    public @Nullable SSLContext anonymousTls(@Nullable Path otherAuthorities) {
        return context(otherAuthorities != null ? otherAuthorities : authorities(), null, null);
    }

    private @Nullable SSLContext context(@Nullable Path trusted, @Nullable Path own, @Nullable Path ownKey) {
        try {
            return trusted == null && own == null
                    ? null
                    : KeyMaterial.read(own, ownKey, trusted).context();
        } catch (TlsException e) {
            throw misuse(String.valueOf(e.getMessage()));
        }
    }

    /** Returns null for a blank path: an environment variable may be set but empty. */
    public static @Nullable Path given(@Nullable Path path) {
        return path == null || path.toString().isBlank() ? null : path;
    }

    private List<URI> parse(String source, String texts) {
        List<URI> endpoints = new ArrayList<>();
        for (String text : SEPARATOR.split(texts.strip(), 0)) {
            try {
                endpoints.add(NodeUrl.parse(text));
            } catch (IllegalArgumentException e) {
                throw misuse(source + " has '" + NodeUrl.shown(text) + "': " + e.getMessage());
            }
        }
        if (endpoints.isEmpty()) {
            throw misuse(source + " has only separators, perhaps because variables are not set");
        }
        return endpoints;
    }
}
