package io.trivet.torture.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Percent-encoding of keys. Every byte that is not an unreserved character of RFC 3986 is escaped. */
final class KeyPath {

    private KeyPath() {}

    static String encode(String key) {
        // Form encoding has other rules for these four characters.
        return URLEncoder.encode(key, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace(".", "%2E")
                .replace("%7E", "~");
    }
}
