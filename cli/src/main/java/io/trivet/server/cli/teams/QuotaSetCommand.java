package io.trivet.server.cli.teams;

import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.config.Installation;
import io.trivet.server.config.ValueType;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.QuotaJson;
import io.trivet.statemachine.quota.Quota;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code trivet quota set}. */
@Command(
        name = "set",
        description = {
            "Limits the current records under a prefix. A limit that you leave out stays as it is.",
            Prefixes.HELP
        })
final class QuotaSetCommand extends AdminCommand {
    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private QuotaPrefix prefix;

    @Option(
            names = "--bytes",
            paramLabel = "SIZE",
            converter = ByteLimit.class,
            description = "the limit on the total length of keys and values, such as 1GiB; or none")
    private @Nullable Long maxBytes;

    @Option(
            names = "--keys",
            paramLabel = "N",
            converter = KeyLimit.class,
            description = "the limit on the number of records; or none")
    private @Nullable Long maxKeys;

    @Option(names = "--json", description = "print the quota in the JSON of the HTTP API")
    private boolean isJson;

    QuotaSetCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        if (maxBytes == null && maxKeys == null) {
            throw misuse("give a limit: --bytes, --keys or both");
        }
        Quota before = current(client);
        Long bytes = orNull(Objects.requireNonNullElse(maxBytes, before.maxBytes()));
        Long keys = orNull(Objects.requireNonNullElse(maxKeys, before.maxKeys()));
        if (bytes == null && keys == null) {
            throw misuse("that leaves no limit; use " + Installation.command("quota remove"));
        }
        Quota quota = Quotas.of(client.setQuota(prefix.get(), bytes, keys));
        if (quota.bytes() > quota.maxBytes() || quota.keys() > quota.maxKeys()) {
            warn(Prefixes.format(prefix.get())
                    + " already exceeds this quota. Nothing is deleted, but writes that add to the excess get 507");
        }
        if (isJson) {
            terminal.printJson(QuotaJson.of(quota));
        } else {
            terminal.println(Quotas.table(List.of(quota)));
        }
        return ExitCode.OK;
    }

    /** Returns the prefix's quota, or one without limits. */
    private Quota current(TrivetClient client) {
        return client.quotas().stream()
                .filter(quota -> quota.prefix().equals(prefix.get()))
                .map(Quotas::of)
                .findFirst()
                .orElse(new Quota(Keys.bytes(prefix.get()), Quota.UNLIMITED, Quota.UNLIMITED, 0, 0));
    }

    private static @Nullable Long orNull(long limit) {
        return limit == Quota.UNLIMITED ? null : limit;
    }

    private static Long limit(ValueType<Long> type, String text) {
        Long limit = text.equalsIgnoreCase("none") ? Long.valueOf(Quota.UNLIMITED) : type.parse(text);
        if (limit == null) {
            throw new TypeConversionException(type.refusal(text));
        }
        return limit;
    }

    static final class ByteLimit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return limit(ValueType.size("0", "1000TiB"), text);
        }
    }

    static final class KeyLimit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return limit(ValueType.count(0, 1_000_000_000_000_000L), text);
        }
    }
}
