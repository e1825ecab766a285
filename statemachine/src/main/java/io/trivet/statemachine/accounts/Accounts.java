package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.storage.ClusterTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tokens, users and roles after some log entry. Immutable.
 *
 * @param tokens by id, including users
 * @param byName the tokens by name, which several may share; in the order of the names
 * @param roles by name
 * @param usersEnabled whether {@code etcdctl auth enable} is in effect: users can log in, and authentication {@link #isOn}
 * @param revision starts at 1, and rises with each change of users, roles or {@code usersEnabled}
 */
public record Accounts(
        SortedMap<String, Token> tokens,
        SortedMap<Name, Token> byName,
        NavigableMap<String, Role> roles,
        boolean usersEnabled,
        TokenRequirement requirement,
        long revision) {
    /** The accounts of a new store. */
    public static final Accounts NONE =
            new Accounts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), false, TokenRequirement.NONE, 1);

    /** The place of a token in {@link #byName}. */
    public record Name(String name, String id) implements Comparable<Name> {
        private static final Comparator<Name> ORDER =
                Comparator.comparing(Name::name).thenComparing(Name::id);

        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }
    }

    /** Whether authentication is on in the cluster, and not only in a node's configuration: no node serves a client without a token. */
    public boolean isOn() {
        return isOn(usersEnabled, requirement);
    }

    static boolean isOn(boolean usersEnabled, TokenRequirement requirement) {
        return usersEnabled || requirement == TokenRequirement.STORED;
    }

    /** Whether authentication is on, and only a root token of a configuration can turn it off. */
    public boolean needsRootToken() {
        return requirement == TokenRequirement.STORED || (usersEnabled && !hasRoot());
    }

    private Stream<Token> withName(String name) {
        return byName.subMap(new Name(name, ""), new Name(name + '\0', "")).values().stream();
    }

    /** The token of a user, null when there is no user with this name. */
    public @Nullable Token user(String name) {
        return withName(name).filter(token -> token.login() != null).findFirst().orElse(null);
    }

    /**
     * The user with this name if users are enabled, or else the only token with it; null if no token or several have
     * it.
     */
    public @Nullable Token named(String name) {
        Token user = usersEnabled ? user(name) : null;
        if (user != null) {
            return user;
        }
        List<Token> named =
                withName(name).filter(token -> token.login() == null).limit(2).toList();
        return named.size() == 1 ? named.get(0) : null;
    }

    public boolean hasUsersOrRoles() {
        return !roles.isEmpty() || users().findAny().isPresent();
    }

    /** Whether the user root has the role root, as it must while users are enabled. */
    public boolean hasRoot() {
        Token root = user(Role.ROOT);
        return root != null && root.login() != null && root.login().isRoot();
    }

    /** The tokens that are users. */
    public Stream<Token> users() {
        return tokens.values().stream().filter(token -> token.login() != null);
    }

    /** What a token allows: a user has the permissions of all its roles. */
    public Permissions permissions(Token token) {
        Login login = token.login();
        if (login == null) {
            return new Permissions(token.allow(), false);
        } else if (login.isRoot()) {
            return Permissions.ALL;
        }
        List<Permission> ofRoles = login.roles().stream()
                .map(roles::get)
                .filter(Objects::nonNull)
                .flatMap(role -> role.allow().stream())
                .toList();
        return new Permissions(ofRoles, true);
    }

    /** The current version of a token. A user's version also changes with its roles. */
    public TokenVersion version(Token token) {
        return new TokenVersion(token.id(), version(token, roles));
    }

    /**
     * The token version under which a running call continues, after an earlier version has authorized it; null if the
     * call must be aborted. A user's watches and leases survive a change of its roles that removes no permission.
     *
     * @param decided the token when the call was authorized
     * @param allowed its permissions at that time
     */
    public @Nullable TokenVersion successor(Token decided, TokenVersion version, Permissions allowed) {
        Token now = tokens.get(decided.id());
        if (now == null) {
            return null;
        }
        TokenVersion newest = version(now);
        boolean continues = newest.equals(version)
                || (now.login() != null
                        && Arrays.equals(now.hash(), decided.hash())
                        && permissions(now).include(allowed));
        return continues ? newest : null;
    }

    /**
     * Whether a client's authorization still holds: its token is unchanged, or it needs none.
     *
     * @param decided null for a client without a token
     */
    public boolean allow(@Nullable TokenVersion decided, ClusterTime time) {
        return allow(isOn(), tokens, roles, decided, time);
    }

    static boolean allow(
            boolean isOn,
            SortedMap<String, Token> tokens,
            SortedMap<String, Role> roles,
            @Nullable TokenVersion decided,
            ClusterTime time) {
        return decided == null
                ? !isOn
                : decided.equals(TokenVersion.ROOT) || isCurrent(tokens.get(decided.id()), roles, decided, time);
    }

    /** See {@link Tokens#isCurrent}. */
    public boolean isCurrent(TokenVersion decided, ClusterTime time) {
        return isCurrent(tokens.get(decided.id()), roles, decided, time);
    }

    static boolean isCurrent(
            @Nullable Token token, SortedMap<String, Role> roles, TokenVersion decided, ClusterTime time) {
        return token != null
                && version(token, roles) == decided.number()
                && (token.expiry() == null || !time.hasExpired(token.expiry()));
    }

    static long version(Token token, SortedMap<String, Role> roles) {
        long version = token.version();
        Login login = token.login();
        if (login != null) {
            for (String name : login.roles()) {
                Role role = roles.get(name); // the role root need not be stored
                version = role == null ? version : Math.max(version, role.version());
            }
        }
        return version;
    }
}
