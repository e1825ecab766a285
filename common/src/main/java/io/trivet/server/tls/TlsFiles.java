package io.trivet.server.tls;

import io.trivet.server.config.NodeConfig;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate and key of a listener, which may be replaced while the node runs. While the new files do not match,
 * or peers could not accept them, the previous ones stay in use. Thread-safe.
 */
public final class TlsFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);
    private static final String OF_MEMBERS = "raft.tls";
    private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

    /** How long unusable files go unreported, because they are replaced one after the other. */
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(15);

    /** How many peers are examined for their CAs in one {@link #refresh}. */
    private static final int MAX_NEW_PEERS = 64;

    private final String section;
    private final NodeConfig.Tls config;
    private final InstantSource clock;
    private volatile SSLContext context;
    private KeyMaterial current;
    private NeededCertificates needed;
    private volatile Instant expiry;

    /** The chains of peers that have just connected. Finding their CAs takes too long for an I/O thread. */
    private final BlockingQueue<List<X509Certificate>> newPeers = new ArrayBlockingQueue<>(MAX_NEW_PEERS);

    /** Since when the files cannot be used; null while they can. */
    private @Nullable Instant failsSince;

    private boolean isReported;
    private Instant nextReminder = Instant.EPOCH;

    private TlsFiles(String section, NodeConfig.Tls config, InstantSource clock) throws TlsException {
        this.section = section;
        this.config = config;
        this.clock = clock;
        try {
            this.current = read();
            this.context = current.context();
            this.needed = new NeededCertificates(current);
            this.expiry = needed.first().time();
        } catch (TlsException e) {
            throw in(section, e);
        }
    }

    /**
     * Reads the files.
     *
     * @param section the section of the configuration, for messages
     * @throws TlsException when they cannot be used
     */
    public static TlsFiles open(String section, NodeConfig.Tls config) throws TlsException {
        return open(section, config, InstantSource.system());
    }

    static TlsFiles open(String section, NodeConfig.Tls config, InstantSource clock) throws TlsException {
        TlsFiles files = new TlsFiles(section, config, clock);
        try {
            files.requireAcceptable();
        } catch (TlsException e) {
            LOG.warn("{} needs another certificate: {}", section, e.getMessage());
        }
        return files;
    }

    /**
     * Reads the files, and checks whether peers can accept the certificate. A node starts even if they cannot, as it
     * may be alone.
     *
     * @param section the section of the configuration, for messages
     * @throws TlsException when peers cannot accept it, or the files are unusable
     */
    public static TlsFiles check(String section, NodeConfig.Tls config) throws TlsException {
        TlsFiles files = new TlsFiles(section, config, InstantSource.system());
        try {
            files.requireAcceptable();
            return files;
        } catch (TlsException e) {
            throw in(section, e);
        }
    }

    /**
     * @param config its authorities must include the root CA
     * @param names further hosts at which clients reach the member
     * @throws TlsException unless members and clients accept the certificate in these files, at each of the member's hosts
     */
    public static void checkIssuedFor(NodeConfig.Tls config, NodeConfig.Member member, Collection<String> names)
            throws TlsException {
        TlsFiles files = new TlsFiles(OF_MEMBERS, config, InstantSource.system());
        files.requireAcceptable();
        Check forClients = material -> CertificateCheck.forClientsOfRoot(
                List.of(material.ownChain()),
                Objects.requireNonNull(material.authorities()).certificates());
        forClients.require(files.current);
        files.requireValidFor(member.http());
        files.requireValidFor(member.raft());
        for (String name : names) {
            files.requireValidFor(new NodeConfig.Address(name, member.http().port()));
        }
    }

    /** @throws TlsException unless the certificate is valid for clients that connect to an address */
    public void requireValidFor(NodeConfig.Address address) throws TlsException {
        Check forHost = material -> {
            CertificateNames names = CertificateNames.of(material.ownCertificate());
            if (!names.covers(address)) {
                throw new CertificateException(names + " is for another host than " + address.host());
            }
        };
        forHost.require(current);
    }

    private static TlsException in(String section, TlsException e) {
        return new TlsException(section + ": " + e.getMessage(), e);
    }

    /** A check for one reason why peers may refuse a certificate. */
    private interface Check {
        void run(KeyMaterial material) throws TlsException, CertificateException;

        default void require(KeyMaterial material) throws TlsException {
            try {
                run(material);
            } catch (CertificateException e) {
                throw new TlsException("others would refuse " + material.certificate() + ": " + TlsProblem.of(e), e);
            }
        }

        default boolean passes(KeyMaterial material) {
            try {
                run(material);
                return true;
            } catch (TlsException | CertificateException e) {
                return false;
            }
        }
    }

    /** The checks for this listener. They assume that other members allow the same names as this one. */
    private List<Check> checks() {
        return section.equals(OF_MEMBERS)
                ? List.of(
                        CertificateCheck::requireValidIntermediates,
                        CertificateCheck::forMembers,
                        material -> CertificateCheck.requireMember(material.ownCertificate(), config.allowedNames()),
                        material -> CertificateCheck.requireNameOfMember(material.ownCertificate(), config.members()))
                : List.of(CertificateCheck::requireValidIntermediates, CertificateCheck::forClients);
    }

    private void requireAcceptable() throws TlsException {
        for (Check check : checks()) {
            check.require(current);
        }
    }

    private KeyMaterial read() throws TlsException {
        return KeyMaterial.read(config.certificate(), config.key(), config.authorities());
    }

    /** Reloads the files if they have changed. Must be called every second. */
    public synchronized void refresh() {
        CertificateExpiry before = needed.first();
        reload();
        Set<List<X509Certificate>> chains = new HashSet<>();
        newPeers.drainTo(chains);
        chains.forEach(needed::addPeer);
        if (!needed.first().equals(before)) {
            nextReminder = Instant.EPOCH;
            expiry = needed.first().time();
        }
        remind();
    }

    private void reload() {
        try {
            KeyMaterial found = read();
            if (!found.equals(current)) {
                SSLContext next = found.context();
                for (Check check : checks()) {
                    // If the current one fails a check too, others do not apply that check, or refuse both.
                    if (check.passes(current)) {
                        check.require(found);
                    }
                }
                NeededCertificates nextNeeded = new NeededCertificates(found);
                nextNeeded.addPeersOf(needed);
                String subject =
                        found.ownCertificate().getSubjectX500Principal().getName();
                context = next;
                current = found;
                needed = nextNeeded;
                LOG.info("{} has new files: {}; first to expire is {}", section, subject, needed.first());
            }
            failsSince = null;
            isReported = false;
        } catch (TlsException e) {
            report(e);
        }
    }

    /** Warns once a day before connections begin to fail. There is no warning where certificates are renewed in time. */
    private void remind() {
        Instant now = clock.instant();
        if (needed.first().isNear(now) && !now.isBefore(nextReminder)) {
            nextReminder = now.plus(Duration.ofDays(1));
            LOG.warn("{}", needed.first().reminder(section, now));
        }
    }

    /** Warns once that the new files are unusable, but only after they have had time to become complete. */
    private void report(TlsException e) {
        Instant now = clock.instant();
        if (failsSince == null) {
            failsSince = now;
        }
        if (!isReported && !now.isBefore(failsSince.plus(RELOAD_TIMEOUT))) {
            isReported = true;
            LOG.warn("{} keeps the certificate that it has: {}", section, e.getMessage());
        }
    }

    /** The certificate that expires first. Not to be called beside {@link #refresh}. */
    public CertificateExpiry firstToExpire() {
        return needed.first();
    }

    /** The earliest expiry of the certificates that connections need. */
    public Instant expiry() {
        return expiry;
    }

    SSLContext context() {
        return context;
    }

    /** Whether connections without TLS are accepted too. */
    public boolean isOptional() {
        return config.isOptional();
    }

    /**
     * Creates the engine for an incoming connection. If CAs are configured, the peer needs a certificate from one of
     * them.
     *
     * @param protocols the application protocols for ALPN, the preferred first; none when there is no choice
     */
    public SSLEngine accepting(String... protocols) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(VERSIONS);
        parameters.setUseCipherSuitesOrder(true);
        parameters.setApplicationProtocols(protocols);
        parameters.setNeedClientAuth(config.authorities() != null);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Checks the other side after the handshake, in which TLS has checked only its CA. That also covers a resumed session.
     *
     * @throws IOException when these files are for members, and the other side's certificate is not a member's
     */
    public void checkPeer(SSLSession session) throws IOException {
        if (section.equals(OF_MEMBERS)) {
            try {
                CertificateCheck.requireMember(
                        (X509Certificate) session.getPeerCertificates()[0], config.allowedNames());
            } catch (CertificateException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        if (config.authorities() != null) {
            newPeers.offer(Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList());
        }
    }

    /** Creates the engine for an outgoing connection. */
    public SSLEngine connecting() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(VERSIONS);
        return engine;
    }
}
