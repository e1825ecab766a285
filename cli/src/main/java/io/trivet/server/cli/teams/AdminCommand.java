package io.trivet.server.cli.teams;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.config.Installation;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;

/** The base of the commands for tokens and quotas. It adds the way on to a node's refusal. */
abstract class AdminCommand extends RecordCommand {
    AdminCommand(Terminal terminal) {
        super(terminal);
    }

    /** Does the work, and returns the exit code. */
    abstract ExitCode administer(TrivetClient client) throws IOException;

    @Override
    protected final ExitCode run(TrivetClient client) throws IOException {
        try {
            return administer(client);
        } catch (TrivetException e) {
            String advice = advice(e.code());
            if (advice.isEmpty()) {
                throw e;
            }
            warn(e.getMessage() + "\n" + advice);
            return ExitCode.CLUSTER;
        }
    }

    private static String advice(String code) {
        return switch (code) {
            case "forbidden" -> "Name the file of the root token, or of a token with admin, in --token-file.";
            case "tokens_off" -> "Tokens are off. To turn them on, see " + Installation.file("docs/tokens.md");
            default -> "";
        };
    }
}
