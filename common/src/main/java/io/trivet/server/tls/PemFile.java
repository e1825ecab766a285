package io.trivet.server.tls;

import io.trivet.server.config.SecretFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.wildfly.common.iteration.CodePointIterator;
import org.wildfly.security.pem.Pem;

/**
 * A file with PEM blocks (RFC 7468). Text around the blocks does not matter, nor do blocks of other types. Two are
 * equal when they have the same path and content.
 */
record PemFile(Path path, String text) {
    private static final int MAX_BYTES = 4 << 20;
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    private static final String ENCRYPTED = "ENCRYPTED";

    /** The key types that the JDK supports for TLS, except RSASSA-PSS, which CAs do not issue. */
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private record Block(String type, byte[] content) {}

    static PemFile read(Path path) throws TlsException {
        return read(path, path.toString());
    }

    /** Reads a file with a private key. */
    static PemFile readSecret(Path path) throws TlsException {
        return read(path, SecretFile.shown(path));
    }

    private static PemFile read(Path path, String name) throws TlsException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it is longer than 4 MiB");
            }
            // The blocks are ASCII, which UTF-16 pads with zeros. The text around them may be in any encoding.
            return new PemFile(path, new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", ""));
        } catch (NoSuchFileException e) {
            throw new TlsException("there is no file " + name, null);
        } catch (AccessDeniedException e) {
            throw new TlsException("this user may not read " + name, null);
        } catch (IOException e) {
            String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
            throw new TlsException(name + " cannot be read: " + reason, null);
        }
    }

    /** Every certificate, in the order of the file; at least one. */
    List<X509Certificate> certificates() throws TlsException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks()) {
            if (block.type.endsWith(CERTIFICATE)) {
                certificates.add(certificate(block.content));
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsException(path + " has no certificate" + otherContent(), null);
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] content) throws TlsException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(content));
        } catch (CertificateException e) {
            throw new TlsException(path + " has a certificate that cannot be read: " + e.getMessage(), e);
        }
    }

    /** The first private key. */
    PrivateKey privateKey() throws TlsException {
        if (text.contains("Proc-Type: 4," + ENCRYPTED)) {
            throw encrypted();
        }
        for (Block block : blocks()) {
            switch (block.type) {
                case PRIVATE_KEY -> {
                    return privateKey(block.content);
                }
                case "RSA PRIVATE KEY" -> {
                    return privateKey(Pkcs8.ofRsaKey(block.content));
                }
                case "EC PRIVATE KEY" -> {
                    return privateKey(ecKey(block.content));
                }
                case ENCRYPTED + " " + PRIVATE_KEY -> throw encrypted();
                default -> {
                    // a certificate, or the parameters that openssl writes before a key
                }
            }
        }
        throw new TlsException(path + " has no private key" + otherContent(), null);
    }

    private byte[] ecKey(byte[] content) throws TlsException {
        byte[] key = Pkcs8.ofEcKey(content);
        if (key == null) {
            throw new TlsException(path + " has an EC key that does not name its curve" + advice(), null);
        }
        return key;
    }

    private PrivateKey privateKey(byte[] pkcs8) throws TlsException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException e) {
                // it is of another type
            } catch (GeneralSecurityException e) {
                throw new TlsException(path + " has a key that this JVM cannot use: " + e.getMessage(), e);
            }
        }
        throw new TlsException(path + " has a private key that cannot be read; TLS needs an RSA or an EC key", null);
    }

    private TlsException encrypted() {
        return new TlsException(path + " has an encrypted key, which a node cannot open" + advice(), null);
    }

    private String advice() {
        return "; write it anew with: openssl pkey -in " + path + " -out NEW_FILE";
    }

    /** A hint for an error message if the file is empty, or not PEM. */
    private String otherContent() {
        if (text.isBlank()) {
            return ", it is empty";
        }
        return text.contains("-----BEGIN ") ? "" : ", it is not a PEM file";
    }

    private List<Block> blocks() throws TlsException {
        List<Block> blocks = new ArrayList<>();
        CodePointIterator rest = CodePointIterator.ofString(text);
        @Nullable Block next;
        try {
            do {
                next = Pem.parsePemContent(rest, (type, content) -> new Block(type.strip(), content.drain()));
                if (next != null) {
                    blocks.add(next);
                }
            } while (next != null);
        } catch (RuntimeException e) { // the parser throws several kinds
            throw new TlsException(path + " is truncated or corrupt", e);
        }
        return blocks;
    }

    /** Omits the text, which may be a secret. */
    @Override
    public String toString() {
        return path.toString();
    }
}
