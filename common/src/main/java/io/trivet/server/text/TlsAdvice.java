package io.trivet.server.text;

import io.trivet.server.tls.TlsProblem;
import java.io.IOException;

/** Says what the user of a tool can do when a node cannot be reached over TLS. */
public final class TlsAdvice {
    private TlsAdvice() {}

    /** @param prefix the prefix of the options {@code ca}, {@code cert} and {@code key} */
    public static String of(IOException failure, String prefix) {
        String problem = TlsProblem.of(failure);
        return switch (problem) {
            case TlsProblem.UNKNOWN_CA -> problem + "; name that with " + prefix + "ca";
            case TlsProblem.WANTS_CERTIFICATE -> problem + "; name yours with " + prefix + "cert and " + prefix + "key";
            case TlsProblem.NO_TLS -> problem + "; write http:// in place of https://";
            default -> problem;
        };
    }
}
