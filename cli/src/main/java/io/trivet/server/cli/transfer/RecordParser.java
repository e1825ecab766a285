package io.trivet.server.cli.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.trivet.client.Keys;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.config.ValueType;
import io.trivet.server.text.Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Streams the records of a file, with only one in memory at a time. The JSON around a record determines its
 * {@link Form}. Jackson recognises UTF-8, UTF-16 and UTF-32, with a byte-order mark or without.
 */
final class RecordParser {
    static final int MAX_KEY_BYTES = Limits.HIGHEST_KEY_BYTES;

    /** No node accepts a larger value, whatever its configuration. */
    private static final int MAX_VALUE_BYTES = 16 << 20;

    private static final ValueType<Duration> TTL = ValueType.duration("0ms", "87600h");

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(MAX_VALUE_BYTES)
                    .build())
            .build();

    private enum Form {
        /** A sequence of objects with plain text values: an export, or a list from the HTTP API. */
        TRIVET,
        /** An array of objects with values in base64: {@code consul kv export}, or {@code GET /v1/kv/?recurse} of Consul. */
        CONSUL,
        /** An object whose {@code kvs} have keys and values in base64: {@code etcdctl get -w json}. */
        ETCD
    }

    private final JsonParser parser;
    private final String name;
    private final boolean isPart;

    /** The file's format; null until it is recognized. */
    private @Nullable Form form;

    private long records;

    /** The records since the last end line of an export; another export may follow one. */
    private long sinceEnd;

    private boolean hasEnd;
    private boolean hasValues;

    /** The key of the record that is being read, for messages. */
    private @Nullable String key;

    /**
     * @param name the file's name, for messages
     * @param isPart whether records, or their values, may be missing
     */
    RecordParser(InputStream in, String name, boolean isPart) throws IOException {
        this.parser = JSON.createParser(in);
        this.name = name;
        this.isPart = isPart;
    }

    /** Returns the next record, or null at the end of a complete file. */
    @Nullable FileRecord next() throws IOException, BadFileException {
        key = null;
        try {
            while (true) {
                JsonToken token = parser.nextToken();
                if (token == null) {
                    checkEnd();
                    return null;
                } else if (token == JsonToken.START_OBJECT) {
                    FileRecord record = object(formHere());
                    if (record != null) {
                        records++;
                        sinceEnd++;
                        return record;
                    }
                } else if (token == JsonToken.START_ARRAY) {
                    form = Form.CONSUL;
                } else if (token == JsonToken.FIELD_NAME) { // the fields after etcd's records
                    parser.nextToken();
                    skipField();
                } else if (token.isScalarValue()) {
                    throw unknown();
                }
            }
        } catch (JsonEOFException e) {
            throw new BadFileException(name + " is truncated, after " + count());
        } catch (StreamConstraintsException e) {
            throw wrong("there is a text of more than 16 MiB, which no value may have");
        } catch (JsonProcessingException e) {
            throw form == null ? unknown() : wrong("this is no JSON: " + e.getOriginalMessage());
        }
    }

    private Form formHere() {
        JsonStreamContext around = parser.getParsingContext().getParent();
        if (around.inRoot()) {
            return Form.TRIVET; // or the object around etcd's records
        }
        return around.getParent().inRoot() ? Form.CONSUL : Form.ETCD;
    }

    /**
     * Parses an object. Returns null if it is not a record; in etcd's outer object, it stops just before the records.
     */
    private @Nullable FileRecord object(Form here) throws IOException, BadFileException {
        key = null;
        byte[] value = null;
        String contentType = null;
        Duration ttl = null;
        boolean hasLease = false;
        boolean isLock = false;
        long flags = -1;
        long count = -1;
        boolean isEnd = false;
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String field = parser.currentName();
            JsonToken token = parser.nextToken();
            switch (here == Form.CONSUL ? field.toLowerCase(Locale.ROOT) : field) {
                case "key" -> key = here == Form.ETCD ? Keys.of(base64()) : text();
                case "key_base64" -> key = Keys.of(base64());
                case "value" -> value = here == Form.TRIVET ? text().getBytes(StandardCharsets.UTF_8) : base64();
                case "value_base64" -> value = base64();
                case "content_type" -> contentType = text();
                case "ttl" -> ttl = ttl();
                case "lease" -> hasLease = !parser.getValueAsString("").matches("0*");
                case "lock" -> isLock = token == JsonToken.VALUE_TRUE;
                case "flags" -> flags = token.isNumeric() && parser.getDoubleValue() != 0 ? 1 : 0;
                case "end" -> isEnd = true;
                case "count" -> count = parser.getValueAsLong();
                case "problem" ->
                    throw new BadFileException(name + " is not whole: the cluster could not go on with it");
                case "header" -> {
                    form = Form.ETCD;
                    parser.skipChildren();
                }
                case "kvs" -> {
                    form = Form.ETCD;
                    return null;
                }
                default -> skipField();
            }
        }
        if (key == null && here == Form.TRIVET) {
            if (isEnd) {
                checkCount(count);
            } else if (form != Form.ETCD) {
                throw form == null ? unknown() : wrong("there is no key");
            }
            return null;
        }
        form = here;
        hasEnd = false;
        hasValues |= value != null;
        check(here, value, flags);
        return new FileRecord(
                String.valueOf(key),
                value == null ? new byte[0] : value,
                contentType,
                ttl,
                hasLease,
                isLock,
                flags > 0);
    }

    /** Skips a field, but rejects a truncated list, which both etcd and Trivet flag with {@code more}. */
    private void skipField() throws IOException, BadFileException {
        if ("more".equals(parser.currentName()) && parser.getValueAsBoolean() && !isPart) {
            throw new BadFileException(
                    name
                            + " has only the first records of a list, as it has \"more\":true; get them without a limit. --partial takes them all the same");
        }
        parser.skipChildren();
    }

    private void check(Form here, byte @Nullable [] value, long flags) throws BadFileException {
        if (key == null || key.isEmpty()) {
            throw wrong("there is no key");
        } else if (Keys.bytes(key).length > MAX_KEY_BYTES) {
            throw wrong("the key has more than " + MAX_KEY_BYTES + " bytes");
        } else if (here == Form.CONSUL && flags < 0) { // plain text may look like base64
            throw wrong("there are no flags, so this is not what consul kv export writes");
        } else if (here == Form.TRIVET && value == null && !isPart) {
            throw wrong("there is no value, as in a list of keys only. --partial takes it as empty");
        }
    }

    private String text() throws IOException, BadFileException {
        String text = parser.currentToken() == JsonToken.VALUE_STRING ? parser.getText() : null;
        if (text == null || !Keys.isText(text)) {
            throw wrong(parser.currentName() + " is no text");
        }
        return text;
    }

    private byte[] base64() throws IOException, BadFileException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) { // Consul's API has no other empty value
            return new byte[0];
        } else if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw wrong(parser.currentName() + " is no text");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] more, int offset, int length) {
                if (size() + length > MAX_VALUE_BYTES) {
                    throw new UncheckedIOException(new StreamConstraintsException("too long"));
                }
                super.write(more, offset, length);
            }
        };
        try {
            parser.readBinaryValue(bytes);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (JsonEOFException e) {
            throw e;
        } catch (IllegalArgumentException | JsonParseException e) {
            throw wrong(parser.currentName() + " is no base64");
        }
        return bytes.toByteArray();
    }

    private Duration ttl() throws IOException, BadFileException {
        Duration ttl = TTL.parse(text());
        if (ttl == null) {
            throw wrong("the ttl " + TTL.refusal(text()));
        }
        return ttl;
    }

    private void checkCount(long count) throws BadFileException {
        form = Form.TRIVET;
        hasEnd = true;
        if (count != sinceEnd && !isPart) {
            throw wrong("there should be " + count + " records before this, and there are " + sinceEnd
                    + ". --partial takes them all the same");
        }
        sinceEnd = 0;
    }

    private void checkEnd() throws BadFileException {
        if (form == null) {
            throw new BadFileException(name + " is empty");
        } else if (isPart) {
            return;
        } else if (form == Form.TRIVET && !hasEnd) {
            throw new BadFileException(name + " is truncated, after " + count()
                    + ": an export has a last line with \"end\":true. --partial takes it without");
        } else if (form == Form.ETCD && records > 0 && !hasValues) {
            throw new BadFileException(
                    name + " has no values, as etcdctl writes it with --keys-only. --partial takes them as empty");
        }
    }

    private String count() {
        return records == 1 ? "1 record" : records + " records";
    }

    private BadFileException unknown() {
        return new BadFileException(
                name + " is neither an export of Trivet nor JSON from consul kv export or" + " etcdctl get -w json");
    }

    /**
     * Returns an error with its location. That is the record's number for formats that may have all records on one
     * line.
     */
    private BadFileException wrong(String message) {
        String place = form == null || form == Form.TRIVET
                ? "line " + parser.currentLocation().getLineNr()
                : "record " + (records + 1);
        return new BadFileException(
                name + ", " + place + (key == null ? "" : " (" + Text.line(key) + ")") + ": " + message);
    }
}
