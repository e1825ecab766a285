package io.trivet.server.cli.teams;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.RecordJson;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet token list}. */
@Command(name = "list", description = "Lists the tokens and the users of etcd's API by name, without the root token.")
final class TokenListCommand extends AdminCommand {
    @Option(names = "--json", description = "print one token per line, as JSON")
    private boolean isJson;

    TokenListCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        List<Token> tokens = client.tokens().stream()
                .sorted(Comparator.comparing(Token::name))
                .toList();
        if (isJson) {
            for (Token token : tokens) {
                terminal.printJson(json(token));
            }
        } else {
            terminal.println(TokenText.table(tokens));
        }
        return ExitCode.OK;
    }

    private static ObjectNode json(Token token) {
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("id", token.id()).put("name", token.name());
        ArrayNode allow = json.putArray("allow");
        for (Permission permission : token.allow()) {
            ObjectNode entry = allow.addObject().put("access", permission.access());
            putKey(entry, "key", permission.key());
            putKey(entry, "prefix", permission.prefix());
            putKey(entry, "start", permission.start());
            putKey(entry, "end", permission.end());
        }
        token.roles().forEach(role -> json.withArray("roles").add(role));
        if (token.ttl() != null) {
            json.put("remaining", token.ttl().toMillis() + "ms");
        }
        return json;
    }

    private static void putKey(ObjectNode json, String name, @Nullable String key) {
        if (key != null) {
            RecordJson.put(json, name, Keys.bytes(key));
        }
    }
}
