package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/**
 * What a transaction asks about a record before it does anything. Of a key without a record the numbers are 0.
 *
 * <pre>{@code
 * Transaction.when(Compare.absent("owner"), Compare.value("state", "open"), Compare.version("votes", Relation.GE, 3))
 * }</pre>
 */
public final class Compare {
    private final ObjectNode json;

    /** How a number has to be: equal, not equal, less than, less or equal, greater than, greater or equal. */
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

    /** The key has a record. */
    public static Compare exists(String key) {
        return new Compare(about(key).put("exists", true));
    }

    /** The key has no record. */
    public static Compare absent(String key) {
        return new Compare(about(key).put("exists", false));
    }

    /** The key has this text. */
    public static Compare value(String key, String value) {
        return new Compare(about(key).put("value", value));
    }

    /** The key has this value. */
    public static Compare value(String key, byte[] value) {
        return new Compare(Json.put(about(key), "value", value));
    }

    /** The revision that wrote the record. */
    public static Compare modRevision(String key, Relation relation, long revision) {
        return number(key, "mod_revision", relation, revision);
    }

    /** The revision that created the key; of a lock, its token. */
    public static Compare createRevision(String key, Relation relation, long revision) {
        return number(key, "create_revision", relation, revision);
    }

    /** How many times the record was written since then. */
    public static Compare version(String key, Relation relation, long version) {
        return number(key, "version", relation, version);
    }

    private static Compare number(String key, String field, Relation relation, long number) {
        ObjectNode json = about(key);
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
