package io.trivet.server.cli.archive;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.archive.replay.Verifier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code trivet archive verify}. */
@Command(
        name = "verify",
        description = {
            "Verifies that every range of the archive can be restored. It reads all objects, replays from each base to the next,"
                    + " and compares the stores.",
            "It exits with 8 if an object is unusable, or the end of a timeline cannot be restored. Earlier gaps are only reported."
        })
final class VerifyCommand extends ReplayCommand {
    @Override
    void run(ReplaySession session, @Nullable String timeline) throws ArchiveException {
        new Verifier(session, this::print).run(timeline);
    }
}
