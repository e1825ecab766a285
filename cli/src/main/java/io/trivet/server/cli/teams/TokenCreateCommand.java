package io.trivet.server.cli.teams;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.config.Installation;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet token create}. */
@Command(
        name = "create",
        description = {
            "Creates a token, and prints its secret, which cannot be retrieved later.",
            "Standard output has only the secret, so > FILE gives a file for --token-file.",
            Prefixes.HELP
        })
final class TokenCreateCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "the name that the history and the audit log show for its writes")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    @Mixin
    private final PermissionOptions permissions = new PermissionOptions();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = FlagConverter.Time.class,
            description = "the time until it expires, such as 90d; by default it never does")
    private @Nullable Duration ttl;

    @Option(names = "--json", description = "print the ID and the secret, in the JSON of the HTTP API")
    private boolean isJson;

    TokenCreateCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        List<Permission> allow = permissions.all();
        if (name.isBlank()) {
            throw misuse("NAME is empty");
        } else if (allow.isEmpty()) {
            throw misuse("say what the token allows, such as --read PREFIX or --write PREFIX");
        }
        List<String> namesakes = client.tokens().stream()
                .filter(other -> other.name().equals(name))
                .map(Token::id)
                .toList();
        Token.Created created;
        try {
            Permission[] all = allow.toArray(Permission[]::new);
            created = ttl == null ? client.createToken(name, all) : client.createToken(name, ttl, all);
        } catch (OutcomeUnknownException e) {
            warn(ClientFailure.sentence(e) + "\nIf " + Installation.command("token list")
                    + " shows a new token, revoke it: its secret is lost.");
            return ExitCode.OUTCOME_UNKNOWN;
        }
        try {
            printSecret(created);
        } catch (IOException e) { // also a closed pipe, which other commands take for success
            throw new IOException(e.getMessage() + "; " + revoke(client, created.id()), e);
        }
        Token token = new Token(created.id(), name, allow, ttl, List.of());
        warn("created the " + TokenText.summary(token) + "; expires " + TokenText.expiry(token));
        if (!namesakes.isEmpty()) {
            warn("still valid under the same name: " + String.join(", ", namesakes)
                    + ". A client certificate cannot log in with a name that tokens share");
        }
        return ExitCode.OK;
    }

    private void printSecret(Token.Created created) throws IOException {
        if (isJson) {
            terminal.printJson(JsonNodeFactory.instance
                    .objectNode()
                    .put("id", created.id())
                    .put("token", created.secret()));
        } else {
            terminal.println(created.secret());
        }
        terminal.out().flush();
    }

    /** Revokes a token whose secret is lost, and returns what to tell the user. */
    private static String revoke(TrivetClient client, String id) {
        try {
            client.deleteToken(id);
            return "the new token is revoked";
        } catch (TrivetException e) {
            return "revoking the new token failed too: " + ClientFailure.sentence(e) + "\nRun "
                    + Installation.command("token revoke " + id);
        }
    }
}
