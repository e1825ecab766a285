package io.trivet.server.cli.options;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetClientBuilder;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.SystemClock;
import io.trivet.client.http.Transport;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.text.NodeUrl;
import io.trivet.server.text.Text;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The nodes that a command connects to. It tries them in order until one responds. */
public final class Endpoints {
    private static final String VARIABLE = "TRIVET_ENDPOINT";
    private static final String DEFAULT = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003,127.0.0.1:8080";

    /** A timeout that allows for an election. */
    public static final Duration ELECTION = Duration.ofSeconds(30);

    /**
     * The connect timeout for a single node: a JVM's first handshake may take this long on a busy machine. With several
     * nodes, the next is tried sooner.
     */
    private static final Duration HANDSHAKE = Duration.ofSeconds(10);

    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private final @Nullable String variable;
    private final @Nullable Path defaultConfig = given(Path.of(System.getenv().getOrDefault("TRIVET_CONFIG", "")));
    private final InstalledNode installed;
    private final String defaults;
    private volatile boolean isNoticeDue = true;

    /** The default ports that belong to one cluster; null until they are needed. */
    private @Nullable List<URI> found;

    /** The configuration that goes with endpoints that the user has chosen; null until it is needed. */
    private @Nullable InstalledNode chosen;

    /** Null until a token was read. */
    private @Nullable FileToken fileToken;

    @Option(
            names = "--endpoint",
            paramLabel = "HOST:PORT",
            description = {
                "a node to connect to, with https:// for TLS; may be repeated",
                "The default is the members in --config, or else the nodes in the environment variable " + VARIABLE
                        + " (separated by commas or spaces), or else the members in the file TRIVET_CONFIG or in a package's /etc/trivet/trivet.yaml, or else the one cluster on 127.0.0.1, ports 8001 to 8003 and 8080."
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
            defaultValue = "${env:TRIVET_CA}",
            description =
                    "for https://: the CA of the nodes, in PEM; or TRIVET_CA, or else the configuration's, or else the JVM's trust store")
    private @Nullable Path authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            defaultValue = "${env:TRIVET_CERT}",
            description = "your client certificate, in PEM, for mutual TLS; or TRIVET_CERT")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            defaultValue = "${env:TRIVET_KEY}",
            description = "the private key of that certificate; or TRIVET_KEY")
    private @Nullable Path key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:TRIVET_TOKEN_FILE}",
            description = "a file with your token, if the nodes require one; or TRIVET_TOKEN_FILE")
    private @Nullable Path tokenFile;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    public Endpoints() {
        this(System.getenv(VARIABLE), System.getProperty("trivet.config"), DEFAULT);
    }

    /**
     * @param variable the value of the environment variable
     * @param installed the configuration of the node that was installed with this program, if any
     * @param defaults the nodes to use if there is neither
     */
    Endpoints(@Nullable String variable, @Nullable String installed, String defaults) {
        this.defaults = defaults;
        this.variable = variable == null || variable.isBlank() ? null : variable;
        this.installed = new InstalledNode(installed == null ? null : Path.of(installed), this::warn);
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
     * @throws CommandLine.ParameterException when one is not the address of a node, or the default ports have several clusters
     * @throws ConfigException when the configuration cannot be read
     */
    public List<URI> all() throws ConfigException {
        if (!given.isEmpty()) {
            return parse("--endpoint", String.join(",", given));
        } else if (config != null) {
            return membersIn(config);
        } else if (variable != null) {
            return parse(VARIABLE, variable);
        } else if (defaultConfig != null) {
            return membersIn(defaultConfig);
        } else if (installed.isConfigured()) {
            List<URI> members =
                    installed.endpoints().stream().map(NodeUrl::parse).toList();
            noticeOtherNode(members);
            return members;
        }
        List<URI> running = onDefaultPorts();
        return running.isEmpty() ? parse("the default", defaults) : running; // so that the failure names them all
    }

    private static List<URI> membersIn(Path file) throws ConfigException {
        return ConfigLoader.endpoints(file).stream().map(NodeUrl::parse).toList();
    }

    /**
     * For a command that waits for its nodes: whatever starts on the default ports later need not be one cluster.
     *
     * @throws TrivetException when the default ports are the endpoints, and nothing listens there
     */
    public void requireKnownCluster() {
        if (!areChosen() && !installed.isConfigured() && onDefaultPorts().isEmpty()) {
            throw new TrivetException(
                    "no node responds at " + defaults + "; start the cluster first, or name it with --endpoint");
        }
    }

    private synchronized List<URI> onDefaultPorts() {
        if (found == null) {
            try {
                found = DefaultNodes.among(parse("the default", defaults), token());
            } catch (DefaultNodes.AmbiguousException e) {
                throw new CommandLine.ParameterException(spec.commandLine(), Text.line(String.valueOf(e.getMessage())));
            }
        }
        return found;
    }

    /** Prints once which cluster is used, if the user may have meant another. */
    private void noticeOtherNode(List<URI> members) {
        if (isNoticeDue) {
            isNoticeDue = false;
            OtherNode.find(parse("the default", defaults), members)
                    .ifPresent(other -> warn("using the installed cluster at " + members.get(0) + " ("
                            + installed.file() + "), not the node at " + other.getAuthority()
                            + "; choose with --endpoint or " + VARIABLE));
        }
    }

    /** Leaves the default ports alone, for a command that sends no request. */
    public synchronized void omitSearch() {
        isNoticeDue = false;
        found = List.of();
    }

    /** Whether the command line or the environment names the nodes. */
    private boolean areChosen() {
        return areGiven() || variable != null || defaultConfig != null;
    }

    private boolean areOfInstalledNode() {
        return !areChosen() && installed.isConfigured();
    }

    /** The node whose CA and root token are the defaults. Null unless its configuration lists all endpoints: no other server gets its token. */
    private synchronized @Nullable InstalledNode configured() {
        if (!areChosen()) {
            return installed; // without members, it has neither
        }
        if (chosen == null) {
            Path file = config != null ? config : defaultConfig != null ? defaultConfig : installed.file();
            // A copy of a server's configuration names files that this machine lacks.
            chosen = new InstalledNode(file, message -> {});
        }
        try {
            return chosen.isConfigured() && chosen.lists(all()) ? chosen : null;
        } catch (ConfigException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns a client that tries these nodes in order.
     *
     * @param timeout how long a call may take, including retries
     * @throws CommandLine.ParameterException when a file named in the options cannot be used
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
        return get(node, tls(), token(), path, timeout);
    }

    static CompletableFuture<CallResult> get(
            URI node, @Nullable SSLContext tls, String token, String path, Duration timeout) {
        Transport transport = new Transport(List.of(node), tls, timeout, () -> token, false, true, new SystemClock());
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
        return areOfInstalledNode() ? installed.file() : config;
    }

    /** The token that its file has now. Empty if there is none. */
    String token() {
        return tokens().get();
    }

    /**
     * Supplies the token for each request, and follows the rotations of its file. A client certificate may be a login, which the root token
     * must not replace.
     */
    public synchronized Supplier<String> tokens() {
        Path file = given(tokenFile);
        if (file == null && given(certificate) == null) {
            InstalledNode node = configured();
            file = node == null ? null : node.rootTokenFile();
        }
        try {
            if (file != null && fileToken == null) {
                fileToken = new FileToken(file);
            }
            return fileToken == null ? () -> "" : fileToken;
        } catch (IOException e) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "cannot read the token in " + file + ": " + Disk.reason(e), e);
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
        InstalledNode node = given(authorities) == null ? configured() : null;
        return node == null ? null : node.authorities();
    }

    /** The TLS context for another server. Each non-null file replaces the one in these options. */
    public @Nullable SSLContext tls(
            @Nullable Path otherAuthorities, @Nullable Path otherCertificate, @Nullable Path otherKey) {
        Path trusted = otherAuthorities != null ? otherAuthorities : given(authorities);
        Path own = otherCertificate != null ? otherCertificate : given(certificate);
        Path ownKey = otherKey != null ? otherKey : given(key);
        if ((own == null) != (ownKey == null)) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--cert and --key go together");
        }
        return context(trusted, own, ownKey);
    }

    /** Whether these options name a client certificate. */
    public boolean hasCertificate() {
        return given(certificate) != null;
    }

    /** The TLS context without the client certificate. A non-null file replaces the CAs in these options. */
    public @Nullable SSLContext anonymousTls(@Nullable Path otherAuthorities) {
        return context(otherAuthorities != null ? otherAuthorities : given(authorities), null, null);
    }

    private @Nullable SSLContext context(@Nullable Path trusted, @Nullable Path own, @Nullable Path ownKey) {
        try {
            return trusted == null && own == null
                    ? null
                    : KeyMaterial.read(own, ownKey, trusted).context();
        } catch (TlsException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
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
                throw new CommandLine.ParameterException(
                        spec.commandLine(), source + " has '" + text + "': " + e.getMessage());
            }
        }
        return endpoints;
    }
}
