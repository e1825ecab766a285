package io.trivet.server.archive.run;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.run.MemberException.Kind;
import io.trivet.server.backup.NodeBackup;
import io.trivet.server.backup.Source;
import io.trivet.server.client.ClientFailure;
import java.net.URI;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member, over HTTP.
 *
 * @param client of this node alone
 */
public record NodeMember(URI node, TrivetClient client) implements Member {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMember.class);

    /** The one attempt gets a third. So with the default interval, a write is still stored within 15 s if a node hangs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    /** A node reads what is new since its last snapshot before it sends a backup. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(10);

    @Override
    public LogPage log(OptionalLong after, boolean isStale) throws MemberException {
        try {
            return client.log(after, isStale, TIMEOUT);
        } catch (TrivetException e) {
            String sentence = ClientFailure.sentence(e);
            throw switch (e.status()) {
                case 404 ->
                    new MemberException(Kind.OTHER, node + " does not serve its log; upgrade it to 0.7.0 or later", e);
                case 401, 403 ->
                    new MemberException(Kind.OTHER, sentence + "; give --token-file a token with operate", e);
                case 410 -> new MemberException(Kind.COMPACTED, sentence, e);
                case 503, 504 -> new MemberException(Kind.NO_QUORUM, sentence, e);
                default -> new MemberException(Kind.OTHER, sentence, e);
            };
        }
    }

    @Override
    public Source backup() {
        return new NodeBackup(node, client, BACKUP_TIMEOUT, null);
    }

    @Override
    public void report(String incarnation, @Nullable Duration age) {
        client.async().reportArchive(incarnation, age, TIMEOUT).exceptionally(failure -> {
            LOG.debug("{} has missed a report: {}", node, failure.toString());
            return null;
        });
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
