package io.trivet.server.cli.follow;

import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import java.util.Map;
import java.util.TreeMap;

/** Records without a cluster. */
final class Records {
    private Records() {}

    /** Takes names and values in turn. */
    static Map<String, KeyValue> of(String... texts) {
        Map<String, KeyValue> records = new TreeMap<>();
        for (int i = 0; i < texts.length; i += 2) {
            records.put(texts[i], new KeyValue(texts[i], Keys.bytes(texts[i + 1]), "", 1, 1, 1, null, null, null));
        }
        return records;
    }
}
