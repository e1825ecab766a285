package io.trivet.server.cli.usage;

import io.trivet.client.Keys;
import io.trivet.server.cli.teams.Quotas;
import io.trivet.server.http.etcd.rpc.CompactedRevision;
import io.trivet.server.service.usage.UsageReport;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Sizes;
import io.trivet.server.text.Text;
import io.trivet.statemachine.usage.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a {@link UsageReport} in human-readable form. */
final class UsageText {
    private static final String COLUMNS = "%10s %10s %10s %10s  %s";
    private static final String INDENT = "  ";

    private final List<String> lines = new ArrayList<>();

    private UsageText() {}

    static String of(UsageReport report) {
        UsageText text = new UsageText();
        text.tables(report.usage());
        if (!report.quotas().isEmpty()) {
            text.lines.add(Quotas.table(report.quotas()) + "\n");
        }
        text.notes(report);
        return String.join("\n", text.lines);
    }

    private void tables(Usage usage) {
        heading("PREFIX");
        tree(usage.all(), "");
        if (!usage.records().isEmpty()) {
            lines.add("");
            heading("LARGEST RECORDS");
            usage.records().forEach(key -> row(key.size(), name(key.key())));
        }
        lines.add("");
    }

    private void heading(String names) {
        lines.add(String.format(Locale.ROOT, COLUMNS, "TOTAL", "CURRENT", "HISTORY", "KEYS", names));
    }

    private void tree(Usage.Prefix prefix, String indent) {
        row(prefix.size(), indent + (prefix.prefix().length == 0 ? "(all keys)" : name(prefix.prefix())));
        prefix.prefixes().forEach(below -> tree(below, indent + INDENT));
        if (!prefix.prefixes().isEmpty() && prefix.rest().total() > 0) {
            row(prefix.rest(), indent + INDENT + "(the rest)");
        }
    }

    private void row(Usage.Size size, String name) {
        lines.add(String.format(
                Locale.ROOT,
                COLUMNS,
                Sizes.format(size.total()),
                Sizes.format(size.bytes()),
                Sizes.format(size.historyBytes()),
                size.keys(),
                name));
    }

    private static String name(byte[] key) {
        return Text.line(Keys.of(key));
    }

    private void notes(UsageReport report) {
        Usage usage = report.usage();
        lines.add("These are the sizes of keys and values at revision " + usage.revision() + ".");
        UsageReport.Files files = report.files();
        if (files != null) {
            lines.add("The store's files take " + Sizes.format(files.bytes()) + " of " + Sizes.format(files.maxBytes())
                    + " (limits.max_store) on the node that responded.");
        }
        UsageReport.Retention retention = report.retention();
        if (retention != null && files == null) {
            lines.add("They count only the keys that this token may read.");
        }
        if (retention != null && usage.historyRevision() > 0) {
            String age = Durations.format(retention.minAge());
            String revisions = retention.revisionsLeft() == 0
                    ? ""
                    : "after " + retention.revisionsLeft() + " more revisions (retention.revisions), ";
            lines.add("The last of this history goes " + revisions + "once it is " + age + " old (retention.min_age).");
            long all = CompactedRevision.toEtcd(usage.historyRevision());
            lines.add("It goes sooner if space is short. To compact "
                    + (all > usage.revision() ? "all but the last write's" : "it")
                    + " now: etcdctl compaction " + Math.min(all, usage.revision()));
        }
    }
}
