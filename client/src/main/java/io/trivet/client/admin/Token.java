package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A token, without its secret. The cluster does not store that.
 *
 * <pre>{@code
 * for (Token token : client.tokens()) {
 *     System.out.println(token.id() + " " + token.name() + " may " + token.allow());
 * }
 * }</pre>
 *
 * @param name a label for operators; may be empty
 * @param allow its permissions
 * @param ttl the time left until it expires; null if it never does
 * @param roles the roles of a user of etcd's API; empty for other tokens
 */
public record Token(
        String id,
        String name,
        List<Permission> allow,
        @Nullable Duration ttl,
        List<String> roles) {
    /** Creates the record, with copies of the collections. */
    public Token {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(name, "name");
        allow = List.copyOf(allow);
        roles = List.copyOf(roles);
    }

    /**
     * A new token. Its secret cannot be retrieved later.
     *
     * @param secret what a program passes to {@code TrivetClient.builder(…).token(secret)}
     */
    public record Created(String id, String secret) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Created {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(secret, "secret");
        }

        /** Returns the ID. It leaves out the secret. */
        @Override
        public String toString() {
            return "token " + id;
        }
    }
}
