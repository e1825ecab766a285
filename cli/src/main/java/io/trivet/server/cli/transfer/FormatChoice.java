package io.trivet.server.cli.transfer;

import io.trivet.client.Keys;
import io.trivet.server.text.Text;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link Format} of each record. Words such as {@code true} are valid base64, and jq can reshape any file. So only the
 * JSON around a record, its fields, or the user choose a format. What a value looks like can only get the file refused.
 */
final class FormatChoice {
    private static final String CHOICES =
            ". Add --format etcd if keys and values are in base64, --format consul if only"
                    + " the values are, or --format trivet if both are text";
    private static final String UNCLEAR = "this may be text or base64" + CHOICES;

    private final @Nullable Format given;

    /** Settled by an export's last line. */
    private final PendingRefusal encodedLines = new PendingRefusal(UNCLEAR);

    /** Settled by a key in the same array that is no base64. */
    private final PendingRefusal encodedKeys = new PendingRefusal(UNCLEAR);

    /** @param given the user's choice, if any */
    FormatChoice(@Nullable Format given) {
        this.given = given;
    }

    /** The format of a record in the {@code kvs} of etcd's response. */
    Format inResponse(FileObject record) throws BadFileException {
        return agreed(record, Format.ETCD);
    }

    /** The format of a record outside of etcd's response: on a line of its own, or in an array. */
    Format of(FileObject record, boolean isInArray) throws BadFileException {
        if (record.has("content_type") || record.has("key_base64") || record.has("value_base64")) {
            return agreed(record, Format.TRIVET);
        } else if (given != null) {
            return given;
        } else if (resemblesEtcd(record)) {
            throw record.wrong("this looks like a record of etcd, without the response around it" + CHOICES);
        } else if (!isInArray) {
            return ofLine(record);
        } else if (!record.has("flags")) {
            inspectElement(record);
        }
        return Format.CONSUL;
    }

    private static boolean resemblesEtcd(FileObject record) throws BadFileException {
        return record.has("create_revision")
                || record.has("mod_revision")
                || (!record.has("value") && !record.has("flags") && isEvidentlyEncoded(record.text("key")));
    }

    private Format agreed(FileObject record, Format stated) throws BadFileException {
        if (given != null && given != stated) {
            throw record.wrong("this record has the format " + stated + "; omit --format " + given);
        }
        return stated;
    }

    private Format ofLine(FileObject record) throws BadFileException {
        if (record.has("flags")) {
            throw record.wrong("this looks like a record of Consul, without the array around it" + CHOICES);
        }
        String value = record.text("value");
        if (FileObject.decoded(value.isEmpty() ? record.text("key") : value) != null) {
            encodedLines.raise(record);
        }
        return Format.TRIVET;
    }

    /** An array of keys and values is what {@code consul kv import} reads, but jq also makes one of plain text or of etcd's records. */
    private void inspectElement(FileObject record) throws BadFileException {
        String value = record.has("value") ? record.text("value") : "";
        if (FileObject.decoded(value) == null) {
            throw record.wrong(
                    "value is no base64, as in an array of Consul. Add --format trivet if the values are text");
        } else if (!value.isEmpty()
                && !isEvidentlyEncoded(value)) { // other values prove nothing: text may hold a secret in base64
            throw record.wrong(UNCLEAR);
        }
        String key = record.text("key");
        if (isEvidentlyEncoded(key)) {
            encodedKeys.raise(record);
        } else if (FileObject.decoded(key) == null) {
            encodedKeys.settle();
        }
    }

    /** Whether a string has base64's padding, or decodes to printable text. */
    private static boolean isEvidentlyEncoded(String string) {
        byte[] bytes = FileObject.decoded(string);
        if (bytes == null || bytes.length == 0) {
            return false;
        }
        String text = Keys.of(bytes);
        return string.endsWith("=") || Text.visible(text, "\n\r\t").equals(text);
    }

    void endArray() throws BadFileException {
        encodedKeys.check();
    }

    /** @param isExport whether an export's last line has counted exactly these lines */
    void endLines(boolean isExport) throws BadFileException {
        if (isExport) {
            encodedLines.settle();
        }
        encodedLines.check();
    }
}
