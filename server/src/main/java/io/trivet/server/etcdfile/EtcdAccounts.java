package io.trivet.server.etcdfile;

import com.google.protobuf.ByteString;
import io.trivet.etcd.StoredAccounts;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import io.trivet.etcd.UserAddOptions;
import io.trivet.server.auth.Bcrypt;
import io.trivet.server.auth.Secrets;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Converts users, roles and permissions between etcd's form and Trivet's. Stateless. */
public final class EtcdAccounts {
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final int ID_BYTES = 8;

    private EtcdAccounts() {}

    /**
     * Returns the changes that create these accounts. Equal accounts give equal changes, as each member restores a file
     * by itself.
     *
     * @throws IllegalArgumentException when they would lock all users out
     */
    public static List<AccountChange> changes(StoredAccounts accounts) {
        List<AccountChange> changes = new ArrayList<>();
        for (StoredRole role : effective(accounts).getRolesList()) {
            List<Permission> allow = role.getPermissionsList().stream()
                    .map(EtcdAccounts::permission)
                    .toList();
            changes.add(new AccountChange.PutRole(new Role(role.getName().toStringUtf8(), allow, 0)));
        }
        accounts.getUsersList().forEach(user -> changes.add(change(user)));
        if (accounts.getEnabled()) {
            if (accounts.getUsersList().stream()
                    .noneMatch(user -> user.getName().toStringUtf8().equals(Role.ROOT)
                            && user.getRolesList().contains(Role.ROOT))) {
                throw new IllegalArgumentException(
                        "authentication is on, but there is no user root with the role root");
            }
            changes.add(new AccountChange.Enable(true));
        }
        return changes;
    }

    /** Returns the accounts without the permissions that allow nothing. */
    private static StoredAccounts effective(StoredAccounts accounts) {
        StoredAccounts.Builder effective = accounts.toBuilder().clearRoles();
        for (StoredRole role : accounts.getRolesList()) {
            effective.addRoles(role.toBuilder()
                    .clearPermissions()
                    .addAllPermissions(role.getPermissionsList().stream()
                            .filter(permission -> !allowsNothing(permission))
                            .toList()));
        }
        return effective.build();
    }

    /**
     * Whether a permission's range has no key in etcd, for which an empty key comes after all others:
     * {@code server/auth/range_perm_cache.go}. Older versions grant such a permission, and newer ones keep it.
     */
    public static boolean allowsNothing(io.trivet.etcd.Permission message) {
        return message.getKey().isEmpty()
                || range(message.getKey(), message.getRangeEnd()).isEmpty();
    }

    /** Returns the change that creates a user. No secret matches its hash. */
    private static AccountChange change(StoredUser user) {
        String name = user.getName().toStringUtf8();
        byte[] salt = hasUsablePassword(user) ? user.getPassword().toByteArray() : new byte[0];
        String id = HexFormat.of().formatHex(Secrets.hash("user " + name), 0, ID_BYTES);
        byte[] hash = Secrets.hash("no secret of " + id + HexFormat.of().formatHex(salt));
        return new AccountChange.PutUser(
                id,
                name,
                hash,
                new Login(salt, 0, user.getRolesList().stream().sorted().toList()));
    }

    private static boolean hasUsablePassword(StoredUser user) {
        return !user.getOptions().getNoPassword()
                && Bcrypt.isHash(user.getPassword().toByteArray());
    }

    /** The names of the users whose password cannot be migrated. */
    static List<String> losingPassword(StoredAccounts accounts) {
        return accounts.getUsersList().stream()
                .filter(user -> !user.getOptions().getNoPassword() && !hasUsablePassword(user))
                .map(user -> user.getName().toStringUtf8())
                .toList();
    }

    /** Whether etcd would have authentication on with these accounts: users are enabled, and root exists and keeps its password. */
    public static boolean closeEtcd(Accounts all) {
        return all.usersEnabled()
                && all.hasRoot()
                && !losingPassword(stored(all)).contains(Role.ROOT);
    }

    /** Converts Trivet's accounts for etcd, sorted by name. */
    static StoredAccounts stored(Accounts all) {
        StoredAccounts.Builder stored = StoredAccounts.newBuilder();
        all.users()
                .map(EtcdAccounts::stored)
                .sorted(byName(StoredUser::getName))
                .forEach(stored::addUsers);
        Map<String, Role> roles = new HashMap<>(all.roles());
        if (all.hasRoot()) {
            roles.putIfAbsent(Role.ROOT, new Role(Role.ROOT, List.of(), 0));
        }
        roles.values().stream()
                .map(EtcdAccounts::stored)
                .sorted(byName(StoredRole::getName))
                .forEach(stored::addRoles);
        return stored.setEnabled(all.usersEnabled()).build();
    }

    private static <T> Comparator<T> byName(Function<T, ByteString> name) {
        return Comparator.comparing(name, ByteString.unsignedLexicographicalComparator());
    }

    private static StoredUser stored(Token user) {
        Login login = Objects.requireNonNull(user.login());
        return StoredUser.newBuilder()
                .setName(ByteString.copyFromUtf8(user.name()))
                .setPassword(Bcrypt.isHash(login.salt()) ? ByteString.copyFrom(login.salt()) : ByteString.EMPTY)
                .addAllRoles(login.roles())
                .setOptions(UserAddOptions.newBuilder().setNoPassword(!login.hasPassword()))
                .build();
    }

    private static StoredRole stored(Role role) {
        return StoredRole.newBuilder()
                .setName(ByteString.copyFromUtf8(role.name()))
                .addAllPermissions(
                        role.allow().stream().map(EtcdAccounts::message).toList())
                .build();
    }

    /** @throws IllegalArgumentException when its type is not known */
    public static Permission permission(io.trivet.etcd.Permission message) {
        Access access = switch (message.getPermType()) {
            case READ -> Access.READ;
            case WRITE -> Access.WRITE_ONLY;
            case READWRITE -> Access.WRITE;
            case UNRECOGNIZED -> throw new IllegalArgumentException("a role has a permission of an unknown type");
        };
        return new Permission(access, range(message.getKey(), message.getRangeEnd()));
    }

    /**
     * Converts a permission's range. A zero byte as the key stands for the first key of all, and as the end for no
     * upper bound.
     */
    public static KeyRange range(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return KeyRange.ofKey(key.toByteArray());
        }
        return new KeyRange(
                key.equals(ZERO) ? new byte[0] : key.toByteArray(), end.equals(ZERO) ? null : end.toByteArray());
    }

    /** @param permission of a role, which is about keys */
    public static io.trivet.etcd.Permission message(Permission permission) {
        KeyRange keys = Objects.requireNonNull(permission.keys());
        byte[] end = keys.end();
        io.trivet.etcd.Permission.Builder message = io.trivet.etcd.Permission.newBuilder()
                .setPermType(
                        switch (permission.access()) {
                            case READ -> io.trivet.etcd.Permission.Type.READ;
                            case WRITE_ONLY -> io.trivet.etcd.Permission.Type.WRITE;
                            default -> io.trivet.etcd.Permission.Type.READWRITE;
                        })
                .setKey(ByteString.copyFrom(keys.start()));
        if (!keys.isKey()) {
            message.setRangeEnd(end == null ? ZERO : ByteString.copyFrom(end));
            message.setKey(keys.start().length == 0 ? ZERO : message.getKey());
        }
        return message.build();
    }
}
