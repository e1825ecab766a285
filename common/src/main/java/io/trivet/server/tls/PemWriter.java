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
import java.util.List;
import java.util.Set;

/** Writes PEM files atomically, because a node may be reading them. */
final class PemWriter {
    private static final int LINE = 64;
    private static final Set<PosixFilePermission> PUBLIC = PosixFilePermissions.fromString("rw-r--r--");
    private static final Set<PosixFilePermission> SECRET = PosixFilePermissions.fromString("rw-------");

    private PemWriter() {}

    static void writeCertificates(Path file, List<X509Certificate> certificates) throws TlsException {
        write(file, text(certificates), PUBLIC);
    }

    static void writeKey(Path file, PrivateKey key) throws TlsException {
        write(file, block("PRIVATE KEY", key.getEncoded()), SECRET);
    }

    static String text(List<X509Certificate> certificates) throws TlsException {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (CertificateEncodingException e) {
            throw new TlsException("a certificate cannot be written: " + e.getMessage(), e);
        }
        return text.toString();
    }

    private static String block(String type, byte[] content) {
        String base64 = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
    }

    private static void write(Path file, String pem, Set<PosixFilePermission> access) throws TlsException {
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
