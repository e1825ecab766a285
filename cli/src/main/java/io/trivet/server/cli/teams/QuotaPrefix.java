package io.trivet.server.cli.teams;

import io.trivet.server.cli.records.Prefixes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The prefix of a quota on the command line: an exclusive group of arguments, of which one is required. */
final class QuotaPrefix {
    @Parameters(paramLabel = "PREFIX", converter = Prefixes.class, description = "such as ml/")
    private @Nullable String prefix;

    @Option(names = "--all", description = "in place of PREFIX: the quota on all keys together")
    private boolean isAll;

    String get() {
        return isAll ? "" : Objects.requireNonNull(prefix);
    }
}
