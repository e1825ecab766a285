package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.Objects;

/**
 * A condition of a {@link Transaction}. For a key without a record, the revisions and the version are 0. Immutable.
 *
 * <pre>{@code
 * Transaction.when(Compare.absent("owner"), Compare.value("state", "open"), Compare.version("votes", Relation.GE, 3))
 * }</pre>
 */
public final class Compare {
    private final ObjectNode json;

    /** How the record's number must relate to the given one: equal, not equal, less than, less or equal, greater than, greater or equal. */
    public enum Relation {
        EQ,
        NE,
        LT,
        LE,
        GT,
        GE
    }

    private Compare(ObjectNode json) {
        this.json = json;
    }

    private static ObjectNode about(String key) {
        return Json.put(Json.object(), "key", key);
    }

    /** Holds if the key has a record. */
    public static Compare exists(String key) {
        return new Compare(about(key).put("exists", true));
    }

    /** Holds if the key has no record. */
    public static Compare absent(String key) {
        return new Compare(about(key).put("exists", false));
    }

    /** Holds if the value is this text. */
    public static Compare value(String key, String value) {
        return new Compare(Json.put(about(key), "value", Objects.requireNonNull(value, "value")));
    }

    /** Holds if the value is these bytes. */
    public static Compare value(String key, byte[] value) {
        return new Compare(Json.put(about(key), "value", value));
    }

    /** Compares the revision of the record's last write. */
    public static Compare modRevision(String key, Relation relation, long revision) {
        return number(about(key), "mod_revision", relation, revision);
    }

    /** Compares the revision that created the key, which for a lock is its fencing token. */
    public static Compare createRevision(String key, Relation relation, long revision) {
        return number(about(key), "create_revision", relation, revision);
    }

    /** Compares the number of writes since the key was created. */
    public static Compare version(String key, Relation relation, long version) {
        return number(about(key), "version", relation, version);
    }

    /**
     * Holds if a range has the same records as in an earlier list: none was written, created or deleted since.
     *
     * @param revision the {@linkplain Page#revision revision} of that list
     * @param records the number of its records, on all its pages
     */
    public static Compare unchanged(Range range, long revision, long records) {
        ObjectNode json = Json.object();
        range.forEach((name, bound) -> Json.put(json, name, bound));
        if (json.isEmpty()) {
            json.put("prefix", "");
        }
        return number(json.put("count", records), "mod_revision", Relation.LE, revision);
    }

    private static Compare number(ObjectNode json, String field, Relation relation, long number) {
        if (relation == Relation.EQ) {
            json.put(field, number);
        } else {
            json.putObject(field).put(relation.name().toLowerCase(Locale.ROOT), number);
        }
        return new Compare(json);
    }

    ObjectNode json() {
        return json;
    }
}
