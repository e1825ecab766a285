package io.trivet.torture.quota;

import java.util.List;
import java.util.Map;

/** A quota and its usage. */
record Quota(String prefix, long maxBytes, long maxKeys, long bytes, long keys) {

    /** The quotas of a run, without usage. The writers reach each of the four limits. */
    static final List<Quota> ALL = List.of(
            new Quota(QuotaLoad.PREFIX, 2_500, 5, 0, 0), new Quota(QuotaLoad.PREFIX + "inner/", 1_500, 3, 0, 0));

    /** A copy with the usage of these values, by their keys. Both must be ASCII. */
    Quota usedBy(Map<String, String> records) {
        List<Integer> sizes = records.entrySet().stream()
                .filter(record -> record.getKey().startsWith(prefix))
                .map(record -> record.getKey().length() + record.getValue().length())
                .toList();
        return new Quota(
                prefix,
                maxBytes,
                maxKeys,
                sizes.stream().mapToLong(size -> size).sum(),
                sizes.size());
    }

    boolean isExceeded() {
        return bytes > maxBytes || keys > maxKeys;
    }
}
