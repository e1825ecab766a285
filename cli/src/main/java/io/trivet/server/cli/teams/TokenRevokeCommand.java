package io.trivet.server.cli.teams;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Token;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.config.Installation;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code trivet token revoke}. */
@Command(
        name = "revoke",
        description = "Revokes a token, or deletes a user of etcd's API. Exits with 1 if there is none.")
final class TokenRevokeCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "the token's ID, or its name if no other token has it")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    TokenRevokeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        if (name.isEmpty()) {
            throw misuse("NAME is empty"); // an unset variable must not match a token without a name
        }
        List<Token> matches = matches(client.tokens());
        if (matches.size() > 1) {
            throw misuse(matches.size() + " tokens have this name; give the ID of one:\n" + TokenText.table(matches));
        } else if (matches.isEmpty() || !client.deleteToken(matches.getFirst().id())) {
            warn("no token has the ID or name " + Text.line(name) + "; see " + Installation.command("token list"));
            return ExitCode.NEGATIVE;
        }
        terminal.println("revoked the " + TokenText.summary(matches.getFirst()));
        return ExitCode.OK;
    }

    /** An ID comes before a name, so that a token that is named like another's ID cannot shield it. */
    private List<Token> matches(List<Token> all) {
        List<Token> byId = all.stream().filter(token -> token.id().equals(name)).toList();
        return byId.isEmpty()
                ? all.stream().filter(token -> token.name().equals(name)).toList()
                : byId;
    }
}
