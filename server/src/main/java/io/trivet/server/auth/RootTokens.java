package io.trivet.server.auth;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured root tokens, which allow everything: one inline, and one in a file. Only their hashes are kept. The
 * file is reread periodically; while it cannot be used, its previous token stays valid. Thread-safe.
 */
public final class RootTokens implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RootTokens.class);
    private static final Duration INTERVAL = Duration.ofMillis(400);

    /** A shorter token can be guessed. */
    private static final int SAFE_LENGTH = 16;

    private static final String TOO_SHORT =
            "has fewer than " + SAFE_LENGTH + " characters, and can be guessed: make one with openssl rand -hex 32";

    private final NodeConfig.Auth config;
    private final byte @Nullable [] configured;
    private final @Nullable TimerThread timer;
    private volatile byte @Nullable [] read;
    private byte @Nullable [] lastSeen;
    private String complaint = "";

    RootTokens(Scheduler scheduler, NodeConfig.Auth config) {
        this.config = config;
        String token = config.rootToken().text();
        configured = token.isEmpty() ? null : Secrets.hash(token);
        if (!token.isEmpty()) {
            complainIfShort("auth.root_token", token);
        }
        Path file = config.rootTokenFile();
        timer = file == null ? null : scheduler.timer("trivet-root-token");
        if (file != null && timer != null) {
            refresh(file);
            refresh(file);
            complainIfReadable(file);
            timer.every(INTERVAL, () -> refresh(file));
        }
    }

    /**
     * Refuses a root token that strangers on a network could guess.
     *
     * @param source the setting or the file that has it
     */
    public static void requireSafe(NodeConfig.Auth config, Object source, String token) {
        if (config.isOnNetwork() && token.length() < SAFE_LENGTH) {
            throw Reason.CONFIGURATION.because("the root token in " + source + " " + TOO_SHORT);
        }
    }

    private static void complainIfShort(String source, String token) {
        if (token.length() < SAFE_LENGTH) {
            LOG.warn("the root token in {} {}", source, TOO_SHORT);
        }
    }

    private static void complainIfReadable(Path file) {
        try {
            if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("every user of this machine can read the root token: chmod 600 {}", file);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("cannot tell who may read {}", file, e);
        }
    }

    /**
     * Rereads the file. A new token takes effect once it was read twice, as the first read may see a partly written
     * file.
     */
    private void refresh(Path from) {
        try {
            String token = TokenFile.read(from);
            requireSafe(config, from, token);
            byte[] hash = Secrets.hash(token);
            if (!MessageDigest.isEqual(read, hash) && MessageDigest.isEqual(lastSeen, hash)) {
                read = hash;
                LOG.info("the root token in {} counts from now on", from);
                complainIfShort(from.toString(), token);
            }
            lastSeen = hash;
            complaint = "";
        } catch (IOException e) {
            complain("cannot read the root token in " + from + ": " + e);
        } catch (Refusal e) {
            complain(String.valueOf(e.getMessage()));
        }
    }

    /** Logs a warning, unless it repeats the last one. */
    private void complain(String now) {
        if (!now.equals(complaint)) {
            complaint = now;
            LOG.warn(
                    "{}{}",
                    now,
                    read == null ? "; until it can be read there is no root token" : "; the former one stays");
        }
    }

    /** Whether this is the hash of a root token. Runs in constant time. */
    boolean contain(byte[] hash) {
        boolean isConfigured = MessageDigest.isEqual(configured, hash);
        boolean isInFile = MessageDigest.isEqual(read, hash);
        return isConfigured || isInFile;
    }

    @Override
    public void close() {
        if (timer != null) {
            timer.close();
        }
    }
}
