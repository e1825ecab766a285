package io.trivet.server.tls;

import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.wildfly.security.x500.X500;
import org.wildfly.security.x500.util.X500PrincipalUtil;

/** The name that a certificate gives to its owner. */
public final class CommonName {
    private CommonName() {}

    /** The common name of the other side's certificate; null if it has shown none, or one that has not exactly one such name. */
    public static @Nullable String of(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /** Null if the certificate has not exactly one common name. */
    static @Nullable String of(X509Certificate certificate) {
        String[] names =
                X500PrincipalUtil.getAttributeValues(certificate.getSubjectX500Principal(), X500.OID_AT_COMMON_NAME);
        return names.length == 1 && !names[0].isEmpty() ? names[0] : null;
    }
}
