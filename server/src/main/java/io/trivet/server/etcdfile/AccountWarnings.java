package io.trivet.server.etcdfile;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Permission;
import io.trivet.etcd.StoredAccounts;
import io.trivet.etcd.StoredRole;
import java.util.ArrayList;
import java.util.List;

/** The warnings of {@code migrate} and {@code restore} about etcd's users and roles. Stateless. */
public final class AccountWarnings {
    private AccountWarnings() {}

    /** Lists what is omitted, and what the operator has to do next. */
    public static List<String> of(StoredAccounts accounts) {
        List<String> warnings = new ArrayList<>();
        for (StoredRole role : accounts.getRolesList()) {
            role.getPermissionsList().stream()
                    .filter(EtcdAccounts::allowsNothing)
                    .forEach(permission -> warnings.add("the role " + RecordLimits.quoted(role.getName())
                            + " loses its permission " + text(permission) + ", which allows nothing in etcd"));
        }
        for (String user : EtcdAccounts.losingPassword(accounts)) {
            warnings.add("the user " + RecordLimits.quoted(ByteString.copyFromUtf8(user))
                    + " loses its password, which is no bcrypt hash of cost 4 to 16; set it with etcdctl user passwd");
        }
        if (accounts.getEnabled()) {
            warnings.add("trivet and its backups need a token now; /v3/auth/authenticate returns one");
        }
        return warnings;
    }

    private static String text(Permission permission) {
        String key = RecordLimits.quoted(permission.getKey());
        if (permission.getRangeEnd().isEmpty()) {
            return permission.getPermType() + " on " + key;
        }
        boolean isOpen = permission.getRangeEnd().equals(EtcdAccounts.ZERO);
        return permission.getPermType() + " from " + key
                + (isOpen ? " on" : " to " + RecordLimits.quoted(permission.getRangeEnd()));
    }

    /**
     * A sentence for each user that could not log in.
     *
     * @param usesCertificates the setting {@code auth.client_certificates}
     */
    public static List<String> lockedOut(StoredAccounts accounts, boolean usesCertificates) {
        return accounts.getUsersList().stream()
                .filter(user -> accounts.getEnabled() && user.getOptions().getNoPassword() && !usesCertificates)
                .map(user ->
                        "etcd's user " + RecordLimits.printable(user.getName().toStringUtf8())
                                + " has only a certificate; set auth.client_certificates on all nodes")
                .toList();
    }
}
