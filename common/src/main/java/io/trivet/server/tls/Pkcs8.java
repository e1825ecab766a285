package io.trivet.server.tls;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import org.wildfly.security.asn1.ASN1;
import org.wildfly.security.asn1.ASN1Exception;
import org.wildfly.security.asn1.DERDecoder;
import org.wildfly.security.asn1.DEREncoder;

/** Wraps older forms of private keys in PKCS #8 (RFC 5208), the only one that the JDK reads. */
final class Pkcs8 {
    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final String EC = "1.2.840.10045.2.1";

    private Pkcs8() {}

    /** @param pkcs1 an {@code RSAPrivateKey} (RFC 8017, appendix A.1.2) */
    static byte[] ofRsaKey(byte[] pkcs1) {
        return wrap(RSA, null, pkcs1);
    }

    /**
     * The key in PKCS #8; null when it does not name its curve.
     *
     * @param sec1 an {@code ECPrivateKey} (RFC 5915)
     */
    static byte @Nullable [] ofEcKey(byte[] sec1) {
        try {
            DERDecoder key = new DERDecoder(sec1);
            key.startSequence();
            key.skipElement(); // the version
            key.skipElement(); // the key itself
            if (!key.hasNextElement() || !key.isNextType(ASN1.CONTEXT_SPECIFIC_MASK, 0, true)) {
                return null;
            }
            key.startExplicit(0);
            return wrap(EC, key.drainElement(), sec1);
        } catch (ASN1Exception e) {
            return null;
        }
    }

    private static byte[] wrap(String algorithm, byte @Nullable [] parameters, byte[] key) {
        DEREncoder pkcs8 = new DEREncoder();
        pkcs8.startSequence();
        pkcs8.encodeInteger(BigInteger.ZERO);
        pkcs8.startSequence();
        pkcs8.encodeObjectIdentifier(algorithm);
        if (parameters == null) {
            pkcs8.encodeNull();
        } else {
            pkcs8.writeEncoded(parameters);
        }
        pkcs8.endSequence();
        pkcs8.encodeOctetString(key);
        pkcs8.endSequence();
        return pkcs8.getEncoded();
    }
}
