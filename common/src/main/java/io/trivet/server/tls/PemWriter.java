package io.trivet.server.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Set;

/** Writes PEM files atomically, because a node may be reading them. */
final class PemWriter {
    private static final int LINE = 64;
    private static final Set<PosixFilePermission> PUBLIC = PosixFilePermissions.fromString("rw-r--r--");
    private static final Set<PosixFilePermission> SECRET = PosixFilePermissions.fromString("rw-------");

    private PemWriter() {}

    static void writeCertificate(Path file, X509Certificate certificate) throws TlsException {
        try {
            write(file, "CERTIFICATE", certificate.getEncoded(), PUBLIC);
        } catch (CertificateEncodingException e) {
            throw new TlsException("the certificate for " + file + " cannot be written", e);
        }
    }

    static void writeKey(Path file, PrivateKey key) throws TlsException {
        write(file, "PRIVATE KEY", key.getEncoded(), SECRET);
    }

    private static void write(Path file, String type, byte[] content, Set<PosixFilePermission> access)
            throws TlsException {
        String base64 = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content);
        String pem = "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
        Path whole = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.deleteIfExists(whole);
            Files.createFile(whole, PosixFilePermissions.asFileAttribute(SECRET));
            Files.write(
                    whole, pem.getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(whole, access); // whatever the umask is
            Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new TlsException(file + " cannot be written: " + e.getMessage(), e);
        }
    }
}
