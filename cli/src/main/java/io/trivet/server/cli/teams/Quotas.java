package io.trivet.server.cli.teams;

import io.trivet.client.Keys;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.text.Sizes;
import io.trivet.statemachine.quota.Quota;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;

/** Converts and formats quotas. The commands use the store's record, which {@code trivet usage} also reads from a backup. */
public final class Quotas {
    private Quotas() {}

    /** Converts the client's record. */
    public static Quota of(io.trivet.client.admin.Quota quota) {
        return new Quota(
                Keys.bytes(quota.prefix()),
                Objects.requireNonNullElse(quota.maxBytes(), Quota.UNLIMITED),
                Objects.requireNonNullElse(quota.maxKeys(), Quota.UNLIMITED),
                quota.bytes(),
                quota.keys());
    }

    /** Formats quotas for a terminal, without a final newline. */
    public static String table(List<Quota> quotas) {
        Table table = new Table("USED", "BYTES", "KEYS", "QUOTA ON");
        for (Quota quota : quotas) {
            table.add(
                    Math.max(percent(quota.bytes(), quota.maxBytes()), percent(quota.keys(), quota.maxKeys())) + "%",
                    usage(quota.bytes(), quota.maxBytes(), Sizes::format),
                    usage(quota.keys(), quota.maxKeys(), Long::toString),
                    Prefixes.format(Keys.of(quota.prefix())));
        }
        return table.toString();
    }

    /** Rounds down, so that only a limit that is reached shows 100. */
    private static long percent(long used, long limit) {
        return limit == 0 ? 100 : 100 * used / limit;
    }

    private static String usage(long used, long limit, LongFunction<String> format) {
        return format.apply(used) + (limit == Quota.UNLIMITED ? "" : " of " + format.apply(limit));
    }
}
