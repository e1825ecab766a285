package io.trivet.server.cli.teams;

import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Formats tokens for a terminal. */
final class TokenText {
    private TokenText() {}

    static String table(List<Token> tokens) {
        Table table = new Table("ID", "NAME", "EXPIRES", "PERMISSIONS");
        for (Token token : tokens) {
            table.add(token.id(), Text.line(token.name()), expiry(token), permissions(token));
        }
        return table.toString();
    }

    /** Such as {@code token shop (ID): write shop/}. */
    static String summary(Token token) {
        return "token " + Text.line(token.name()) + " (" + token.id() + "): " + permissions(token);
    }

    /** Such as {@code in 90d}. */
    static String expiry(Token token) {
        Duration left = token.ttl();
        return left == null ? "never" : left.isZero() ? "expired" : "in " + Durations.format(left);
    }

    private static String permissions(Token token) {
        String allowed = token.allow().isEmpty()
                ? "none"
                : token.allow().stream().map(TokenText::permission).collect(Collectors.joining(", "));
        return token.roles().isEmpty()
                ? allowed
                : allowed + " (a user with the roles " + Text.line(String.join(", ", token.roles())) + ")";
    }

    private static String permission(Permission permission) {
        String access = permission.access();
        if (permission.prefix() != null) {
            return access + " " + Prefixes.format(permission.prefix());
        } else if (permission.key() != null) {
            return access + " key " + Text.line(permission.key());
        } else if (permission.start() != null) {
            return access + " from " + Text.line(permission.start())
                    + (permission.end() == null ? "" : " to " + Text.line(permission.end()));
        }
        return access;
    }
}
