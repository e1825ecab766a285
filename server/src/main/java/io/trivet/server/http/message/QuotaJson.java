package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.quota.Quota;
import java.util.Set;

/** Quotas in JSON. A limit that a quota lacks has no field. */
public final class QuotaJson {
    private static final String MAX_BYTES = "max_bytes";
    private static final String MAX_KEYS = "max_keys";

    private QuotaJson() {}

    /**
     * Parses the limits in a request's body.
     *
     * @throws ProblemException 400 for a mistake, or if there is no limit
     */
    public static Command.SetQuota parse(byte[] prefix, byte[] body) {
        JsonObject json = JsonObject.parse(body);
        json.requireOnly(Set.of(MAX_BYTES, MAX_KEYS));
        Command.SetQuota limits = new Command.SetQuota(
                prefix,
                json.number(MAX_BYTES, 0, TransactionJson.MAX_NUMBER, Quota.UNLIMITED),
                json.number(MAX_KEYS, 0, TransactionJson.MAX_NUMBER, Quota.UNLIMITED));
        if (limits.isRemoval()) {
            throw JsonObject.malformed("a quota needs max_bytes, max_keys or both");
        }
        return limits;
    }

    public static ObjectNode of(Quota quota) {
        ObjectNode json = Json.object();
        RecordJson.put(json, "prefix", quota.prefix());
        if (quota.maxBytes() != Quota.UNLIMITED) {
            json.put(MAX_BYTES, quota.maxBytes());
        }
        if (quota.maxKeys() != Quota.UNLIMITED) {
            json.put(MAX_KEYS, quota.maxKeys());
        }
        return json.put("bytes", quota.bytes()).put("keys", quota.keys());
    }
}
