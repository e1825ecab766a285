package io.trivet.server.tls;

import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.wildfly.security.x500.X500;
import org.wildfly.security.x500.util.X500PrincipalUtil;

/** Reads the common name (CN) of a certificate's subject. */
public final class CommonName {
    private CommonName() {}

    /**
     * The common name of the peer's certificate; null if it has presented none, or one without exactly one common name.
     */
    public static @Nullable String of(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /** The certificate's common name; null unless it has exactly one. */
    static @Nullable String of(X509Certificate certificate) {
        String[] names =
                X500PrincipalUtil.getAttributeValues(certificate.getSubjectX500Principal(), X500.OID_AT_COMMON_NAME);
        return names.length == 1 && !names[0].isEmpty() ? names[0] : null;
    }
}
