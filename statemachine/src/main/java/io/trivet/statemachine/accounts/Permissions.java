package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All permissions of a token. Immutable.
 *
 * @param addUp whether several permissions combine to allow what none allows alone, as a user's do in etcd: one may
 *     allow reading and another writing, or each may cover a part of a range
 */
public record Permissions(List<Permission> list, boolean addUp) {
    public static final Permissions NONE = new Permissions(List.of(), false);
    public static final Permissions ALL = new Permissions(List.of(new Permission(Access.ADMIN, null)), false);

    /** Whether these permissions grant an access; see {@link Permission#allows}. */
    public boolean allow(Access wanted, @Nullable KeyRange range) {
        if (list.stream().anyMatch(permission -> permission.allows(wanted, range))) {
            return true;
        } else if (!addUp || range == null) {
            return false;
        }
        return wanted == Access.WRITE
                ? cover(Access.READ, range) && cover(Access.WRITE_ONLY, range)
                : cover(wanted, range);
    }

    private boolean cover(Access wanted, KeyRange range) {
        return KeyRange.union(keys(wanted)).stream().anyMatch(keys -> keys.contains(range));
    }

    /** Whether these permissions allow everything that the others do. */
    public boolean include(Permissions others) {
        return others.list.stream().allMatch(other -> allow(other.access(), other.keys()));
    }

    /** The ranges on which a permission grants an access. A permission that allows everything contributes no range. */
    public List<KeyRange> keys(Access access) {
        return list.stream()
                .filter(permission -> permission.access() == Access.WRITE || permission.access() == access)
                .map(Permission::keys)
                .filter(Objects::nonNull)
                .toList();
    }
}
