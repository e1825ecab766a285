package io.trivet.server.cli.changes;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import org.apache.commons.io.function.IOConsumer;

/** The base of this package's commands: what a prefix means, which records they compare, and how they refuse. */
abstract class PrefixCommand extends RecordCommand {
    static final String PREFIX_HELP = "such as shop/; a missing final / is added";

    private long expiring;

    PrefixCommand(Terminal terminal) {
        super(terminal);
    }

    /** Does the work. */
    abstract ExitCode perform(TrivetClient client) throws IOException;

    @Override
    protected final ExitCode run(TrivetClient client) throws IOException {
        try {
            return perform(client);
        } catch (RefusedException e) {
            warn(String.valueOf(e.getMessage()));
            return decide(e.exitCode());
        } catch (TrivetException e) {
            if (!e.code().equals("compacted")) {
                throw e;
            }
            warn(
                    e.detail()
                            + "; retention.min_age and retention.revisions decide how much history is kept, unless space runs short");
            return decide(ExitCode.CLUSTER);
        }
    }

    /** Ends a prefix with a slash, so that {@code shop} does not include {@code shopping/}. An empty one stays empty. */
    static String withSlash(String prefix) {
        return prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }

    /** Passes on the changes between two states of a prefix. Records that expire belong to running clients, and are only reported. */
    final void compare(String prefix, Listing before, Listing after, IOConsumer<Change> action) throws IOException {
        if (!before.hasNext() && !after.hasNext()) {
            warn("no key begins with " + Text.line(prefix) + ", then or now; for one key, use history");
        }
        Change.forEachKey(before, after, change -> {
            if (change.expires() && change.isPermanent()) {
                cannotCompare(Text.line(change.key()) + " is permanent in only one of the two states");
            } else if (change.keepsValue() && !change.changesType()) {
                return;
            } else if (change.expires()) {
                expiring++;
            } else {
                action.accept(change);
            }
        });
        if (expiring > 0) {
            warn("left out: locks and records that expire, of which " + expiring + " changed");
        }
    }

    /** Is called for a permanent record that {@link #compare} cannot pass on. */
    void cannotCompare(String reason) {
        warn("left out: " + reason);
    }
}
