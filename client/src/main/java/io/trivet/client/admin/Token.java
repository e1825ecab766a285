package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A token as the cluster has it, which does not know its secret.
 *
 * <pre>{@code
 * for (Token token : client.tokens()) {
 *     System.out.println(token.id() + " " + token.name() + " may " + token.allow());
 * }
 * }</pre>
 *
 * @param name for people; may be empty
 * @param ttl how long it lasts on; null if for ever
 * @param roles the roles of a user of etcd's API; empty for other tokens
 */
public record Token(
        String id,
        String name,
        List<Permission> allow,
        @Nullable Duration ttl,
        List<String> roles) {

    /** A token without roles. */
    public Token(String id, String name, List<Permission> allow, @Nullable Duration ttl) {
        this(id, name, allow, ttl, List.of());
    }

    /**
     * A token that was just made. The secret cannot be read a second time.
     *
     * @param secret what its holder gives to {@code TrivetClient.builder(…).token(secret)}
     */
    public record Created(String id, String secret) {

        /** Without the secret. */
        @Override
        public String toString() {
            return "token " + id;
        }
    }
}
