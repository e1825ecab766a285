package io.trivet.server.cli.transfer;

import java.util.Locale;

/** How the fields {@code key} and {@code value} of an import file are written. */
enum Format {
    /** Both are text. Other bytes are in {@code key_base64} and {@code value_base64}. */
    TRIVET,
    /** Both are in base64. An empty value is omitted. */
    ETCD,
    /** The key is text, and the value is in base64. An empty value may be null. */
    CONSUL;

    /** The name in {@code --format}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
