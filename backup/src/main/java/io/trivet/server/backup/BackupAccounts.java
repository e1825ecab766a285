package io.trivet.server.backup;

import io.trivet.server.auth.KeyText;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.text.Text;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The accounts in a backup, and what the operator of a restore must decide and know about them. */
record BackupAccounts(Accounts all) {
    private static final String SET_ROOT_TOKEN =
            "set auth.root_token_file on all members (" + Installation.file("docs/tokens.md") + ")";

    /** Refuses a restore that would revive tokens or users without the operator's choice. The message lists them. */
    void requireChoice(@Nullable TokenChoice choice) throws BackupException {
        if (choice == null && !all.tokens().isEmpty()) {
            String list = all.tokens().values().stream()
                    .sorted(Comparator.comparing(Token::name))
                    .map(token -> "  " + Text.line(describe(token)) + "\n")
                    .collect(Collectors.joining());
            throw Kind.UNDECIDED.because(
                    "the backup has tokens or users, which may have been revoked or changed since:\n"
                            + list
                            + "Nothing was restored. Give all members the same choice: --tokens keep lets these work again, and"
                            + " --tokens drop leaves them out");
        }
    }

    private static String describe(Token token) {
        Login login = token.login();
        if (login != null) {
            return "user \"" + token.name() + "\"" + list("roles", login.roles().stream());
        }
        return "token " + token.id() + " \"" + token.name() + "\""
                + list("access", token.allow().stream().map(BackupAccounts::describe))
                + (token.ttl().isEmpty() ? "" : "; ttl: " + token.ttl());
    }

    private static String describe(Permission allowed) {
        KeyRange keys = allowed.keys();
        return allowed.access().word() + (keys == null ? "" : " " + KeyText.of(keys));
    }

    private static String list(String label, Stream<String> words) {
        String joined = words.distinct().collect(Collectors.joining(", "));
        return joined.isEmpty() ? "" : "; " + label + ": " + joined;
    }

    /** Warns if a node lacks the root token that the restored cluster needs, to let its operator in or to keep strangers out. */
    List<String> warnings(boolean isDropped, NodeConfig.Auth node) {
        if (node.isOn()) {
            return List.of();
        } else if (all.isOn() && (isDropped || all.tokens().isEmpty())) {
            return List.of(
                    "the restored cluster requires tokens and has none, and this node has no root token. To enter"
                            + " it, " + SET_ROOT_TOKEN);
        } else if (all.needsRootToken()) {
            return List.of("the restored cluster requires tokens, and this node has no root token, so only the backup's"
                    + " tokens work. To manage it, " + SET_ROOT_TOKEN);
        } else if (!all.isOn() && all.tokens().values().stream().anyMatch(token -> token.login() == null)) {
            return List.of("the backup has tokens, but this node has no root token, and will let every client in. To"
                    + " require tokens, " + SET_ROOT_TOKEN);
        }
        return List.of();
    }
}
