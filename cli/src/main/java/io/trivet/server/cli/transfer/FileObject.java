package io.trivet.server.cli.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.primitives.Doubles;
import io.trivet.client.Keys;
import io.trivet.client.http.wire.Request;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.config.ValueType;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A JSON object of an import file. It keeps only the fields that import reads, by their names in lower case. */
final class FileObject {
    static final int MAX_KEY_BYTES = Limits.HIGHEST_KEY_BYTES;

    /** No node accepts a larger value, whatever its configuration. */
    static final int MAX_VALUE_BYTES = 16 << 20;

    private static final Set<String> NAMES = Set.of(
            "key",
            "key_base64",
            "value",
            "value_base64",
            "content_type",
            "ttl",
            "lease",
            "lock",
            "end",
            "count",
            "more",
            "problem",
            "header",
            "create_revision",
            "mod_revision",
            "flags",
            "session",
            "lockindex");

    /** The flags with which Consul's clients mark a lock and a semaphore. They are doubles, because jq rounds them to that. */
    private static final Set<Double> LOCK_FLAGS = Set.of(0x2ddccbc058a50c18p0, 0xe0f69a2baa414de0p0);

    private static final ValueType<Duration> TTL = ValueType.duration("0ms", "3650d");
    private static final Pattern NO_OWNER = Pattern.compile("0*");

    /** The highest {@code limits.max_content_type}. */
    private static final int MAX_TYPE_CHARS = 4096;

    private static final int MAX_QUOTED_CHARS = 200;

    private record Field(JsonToken token, String text) {}

    private static final Field NULL = new Field(JsonToken.VALUE_NULL, "");

    private final String place;
    private final Map<String, Field> fields = new HashMap<>();
    private long size;

    /** @param place the file and the line, for messages */
    FileObject(String place) {
        this.place = place;
    }

    /** Adds the field at whose value the parser is, and skips what that contains. */
    void add(String name, JsonParser parser) throws IOException, BadFileException {
        size++;
        String known = name.toLowerCase(Locale.ROOT);
        if (NAMES.contains(known)) {
            JsonToken token = parser.currentToken();
            if (fields.put(known, token == JsonToken.VALUE_NULL ? NULL : new Field(token, parser.getText())) != null) {
                throw wrong(name + " is there twice");
            }
        }
        parser.skipChildren();
    }

    /** The number of all its fields. */
    long size() {
        return size;
    }

    /** Whether a field is there, and is not null. */
    boolean has(String name) {
        return field(name).token() != JsonToken.VALUE_NULL;
    }

    boolean isTrue(String name) {
        return field(name).token() == JsonToken.VALUE_TRUE;
    }

    /** A field's number; 0 if it is none. */
    double number(String name) {
        return Objects.requireNonNullElse(Doubles.tryParse(field(name).text()), 0.0);
    }

    String text(String name) throws BadFileException {
        if (!has(name)) {
            throw wrong("there is no " + name);
        } else if (field(name).token() != JsonToken.VALUE_STRING
                || !Keys.isText(field(name).text())) {
            throw wrong(name + " is no text");
        }
        return field(name).text();
    }

    private Field field(String name) {
        return fields.getOrDefault(name, NULL);
    }

    FileRecord toRecord(Format format) throws BadFileException {
        byte[] key = bytes("key", format == Format.ETCD);
        if (key.length == 0) {
            throw wrong("the key is empty");
        } else if (key.length > MAX_KEY_BYTES) {
            throw wrong("the key has more than " + MAX_KEY_BYTES + " bytes");
        }
        boolean isEmpty = switch (format) {
            case TRIVET -> false;
            case ETCD -> !has("value");
            case CONSUL -> !has("value") && fields.containsKey("value");
        };
        byte[] value = isEmpty ? new byte[0] : bytes("value", format != Format.TRIVET);
        if (value.length > MAX_VALUE_BYTES) {
            throw wrong("the value has more than 16 MiB, which no node accepts");
        }
        // Consul keeps the key of a released lock, with a LockIndex. Here, a key with a record cannot be locked.
        boolean hasOwner = isTrue("lock")
                || namesOwner("lease")
                || namesOwner("session")
                || number("lockindex") > 0
                || LOCK_FLAGS.contains(number("flags"));
        return new FileRecord(
                Keys.of(key), value, contentType(), ttl(), hasOwner, isTrue("lock"), number("flags") != 0);
    }

    private boolean namesOwner(String name) {
        return !NO_OWNER.matcher(field(name).text()).matches();
    }

    private byte[] bytes(String name, boolean isEncoded) throws BadFileException {
        String binary = name + "_base64";
        if (has(name) && has(binary)) {
            throw wrong("there is both " + name + " and " + binary);
        } else if (has(binary)) {
            return base64(binary);
        }
        return isEncoded ? base64(name) : text(name).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] base64(String name) throws BadFileException {
        byte[] bytes = decoded(text(name));
        if (bytes == null) {
            throw wrong(name + " is no base64");
        }
        return bytes;
    }

    /** Decodes padded base64, which may be wrapped in lines. Returns null for any other string. */
    static byte @Nullable [] decoded(String string) {
        String joined = string.replace("\n", "").replace("\r", "");
        try {
            return joined.length() % 4 == 0 ? Base64.getDecoder().decode(joined) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private @Nullable String contentType() throws BadFileException {
        String type = has("content_type") ? text("content_type") : null;
        if (type != null && (type.length() > MAX_TYPE_CHARS || !Request.isHeaderValue(type))) {
            throw wrong("content_type is too long, or has characters that a header cannot have");
        }
        return type;
    }

    private @Nullable Duration ttl() throws BadFileException {
        if (!has("ttl")) {
            return null;
        }
        Duration ttl = TTL.parse(text("ttl"));
        if (ttl == null) {
            throw wrong("the ttl " + TTL.refusal(text("ttl")));
        }
        return ttl;
    }

    /** Returns an error with the object's place, and with its key as the file has it. */
    BadFileException wrong(String cause) {
        String key = field(has("key") ? "key" : "key_base64").text();
        String quoted = key.isEmpty() || key.length() > MAX_QUOTED_CHARS ? "" : " (" + Text.line(key) + ")";
        return new BadFileException(place + quoted + ": " + cause);
    }
}
