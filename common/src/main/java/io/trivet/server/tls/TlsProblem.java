package io.trivet.server.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import org.jspecify.annotations.Nullable;

/** Says what is wrong with the other side of a connection; the JDK's own messages are for programmers. */
public final class TlsProblem {
    public static final String UNKNOWN_CA = "its certificate is of a CA that is not known here";
    public static final String WANTS_CERTIFICATE = "it wants a certificate";
    public static final String NO_TLS = "it does not speak TLS";

    static final String NOT_FOR_SERVERS = "its certificate is not for servers (extendedKeyUsage)";

    private TlsProblem() {}

    /** Describes a failure. For a common cause, that is a few words that begin with "it" or "its". */
    public static String of(Exception failure) {
        if (isCausedBy(failure, CertificateExpiredException.class)) {
            return "its certificate has expired";
        } else if (isCausedBy(failure, CertificateNotYetValidException.class)) {
            return "its certificate is not valid yet, or a clock is wrong";
        } else if (isCausedBy(failure, CertPathBuilderException.class)
                || isCausedBy(failure, CertPathValidatorException.class)) {
            return UNKNOWN_CA;
        }
        String message = String.valueOf(failure.getMessage());
        if (message.contains("does not permit use for TLS client")) {
            return "its certificate is not for clients (extendedKeyUsage)";
        } else if (message.contains("does not permit use for TLS server")) {
            return NOT_FOR_SERVERS;
        } else if (message.contains("Unsupported or unrecognized SSL message")) {
            return NO_TLS;
        } else if (message.contains("certificate_required") || message.contains("bad_certificate")) {
            return WANTS_CERTIFICATE;
        } else if (message.contains("alert: certificate_") || message.contains("alert: unknown_ca")) {
            return "it does not accept the certificate of this side";
        } else if (message.matches("Empty (client|server) certificate chain")) {
            return "it shows no certificate";
        }
        return message;
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> type) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }
}
