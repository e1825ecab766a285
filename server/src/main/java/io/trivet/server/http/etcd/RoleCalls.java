package io.trivet.server.http.etcd;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.trivet.etcd.AuthRoleAddRequest;
import io.trivet.etcd.AuthRoleDeleteRequest;
import io.trivet.etcd.AuthRoleGetRequest;
import io.trivet.etcd.AuthRoleGetResponse;
import io.trivet.etcd.AuthRoleGrantPermissionRequest;
import io.trivet.etcd.AuthRoleListRequest;
import io.trivet.etcd.AuthRoleListResponse;
import io.trivet.etcd.AuthRoleRevokePermissionRequest;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.etcdfile.EtcdAccounts;
import io.trivet.server.http.access.AccountWrites;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.PagedMessage;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.PutRole;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The roles of {@code etcdserverpb.Auth}. */
final class RoleCalls {
    private final TokenService tokens;

    private final AccountWrites accounts;
    private final ResponseHeaders headers;
    private final Executor parts;

    /** @param parts produces the parts of long responses */
    RoleCalls(TokenService tokens, AccountWrites accounts, ResponseHeaders headers, Executor parts) {
        this.tokens = tokens;
        this.accounts = accounts;
        this.headers = headers;
        this.parts = parts;
    }

    void addTo(EtcdMethods methods, Limits limits) {
        EtcdService auth = AuthCalls.AUTH.withMaxBytes(EtcdApi.rangeBytes(limits) + 3 * EtcdApi.REST);
        methods.add(
                auth.write("RoleAdd", "role/add"),
                AuthRoleAddRequest.getDefaultInstance(),
                (request, message) -> change(request, message.getName(), all -> added(all, message.getName())));
        methods.addPaged(
                auth.with(Rule.IN_HANDLER).read("RoleGet", "role/get"),
                AuthRoleGetRequest.getDefaultInstance(),
                this::get);
        methods.addPaged(auth.read("RoleList", "role/list"), AuthRoleListRequest.getDefaultInstance(), this::list);
        methods.add(
                auth.write("RoleDelete", "role/delete"),
                AuthRoleDeleteRequest.getDefaultInstance(),
                (request, message) -> change(request, message.getRole(), all -> deletion(all, message.getRole())));
        methods.add(
                auth.write("RoleGrantPermission", "role/grant"),
                AuthRoleGrantPermissionRequest.getDefaultInstance(),
                (request, message) -> change(request, message.getName(), all -> granted(all, message)));
        methods.add(
                auth.write("RoleRevokePermission", "role/revoke"),
                AuthRoleRevokePermissionRequest.getDefaultInstance(),
                (request, message) -> change(request, message.getRole(), all -> revoked(all, message)));
    }

    private CompletableFuture<Message> change(
            Request request, String name, Function<Accounts, @Nullable AccountChange> decision) {
        request.setSubjects(() -> List.of(AuditSubject.ofAccount("role", name)));
        return accounts.change(request, decision).thenApply(done -> headers.alone());
    }

    private static Role role(Accounts all, String name) {
        Role role = all.roles().get(name);
        if (role == null) {
            throw EtcdErrors.ROLE_NOT_FOUND.exception();
        }
        return role;
    }

    private static AccountChange added(Accounts all, String name) {
        if (name.isEmpty()) {
            throw EtcdErrors.NO_ROLE.exception();
        } else if (all.roles().containsKey(name)) {
            throw EtcdErrors.ROLE_EXISTS.exception();
        }
        return put(name, List.of());
    }

    private static AccountChange put(String name, List<Permission> allow) {
        return new PutRole(new Role(name, List.copyOf(allow), 0));
    }

    private static AccountChange deletion(Accounts all, String name) {
        if (all.usersEnabled() && name.equals(Role.ROOT)) {
            throw EtcdErrors.INVALID_MANAGEMENT.exception();
        }
        return new AccountChange.DeleteRole(role(all, name).name());
    }

    /** Replaces the permission for the same range, if the role has one. */
    private static AccountChange granted(Accounts all, AuthRoleGrantPermissionRequest message) {
        if (!message.hasPerm() || message.getPerm().getPermType() == io.trivet.etcd.Permission.Type.UNRECOGNIZED) {
            throw EtcdErrors.NO_PERMISSION.exception();
        } else if (EtcdAccounts.allowsNothing(message.getPerm())) {
            throw EtcdErrors.INVALID_MANAGEMENT.exception();
        }
        Permission granted = EtcdAccounts.permission(message.getPerm());
        List<Permission> allow = without(keys(granted), role(all, message.getName()));
        allow.add(granted);
        allow.sort(Comparator.comparing(permission -> keys(permission).start(), Arrays::compareUnsigned));
        return put(message.getName(), allow);
    }

    private static AccountChange revoked(Accounts all, AuthRoleRevokePermissionRequest message) {
        Role role = role(all, message.getRole());
        List<Permission> left = without(EtcdAccounts.range(message.getKey(), message.getRangeEnd()), role);
        if (left.size() == role.allow().size()) {
            throw EtcdErrors.PERMISSION_NOT_GRANTED.exception();
        }
        return put(role.name(), left);
    }

    private static List<Permission> without(KeyRange range, Role role) {
        List<Permission> others = new ArrayList<>(role.allow());
        others.removeIf(permission -> Arrays.equals(keys(permission).start(), range.start())
                && Arrays.equals(keys(permission).end(), range.end()));
        return others;
    }

    private static KeyRange keys(Permission permission) {
        return Objects.requireNonNull(permission.keys()); // roles have only permissions for keys
    }

    /** Returns a role. Users may read their own roles. */
    private CompletableFuture<PagedMessage> get(Request request, AuthRoleGetRequest message) {
        return tokens.latest(request.linearizable(), request.executor()).thenApply(all -> {
            Token caller = all.tokens().get(request.authorization().caller().token());
            request.authorization()
                    .requireAdminOr(caller != null
                            && caller.login() != null
                            && caller.login().roles().contains(message.getRole()));
            Role role = role(all, message.getRole());
            List<Permission> allow =
                    role.name().equals(Role.ROOT) ? List.of(new Permission(Access.WRITE, KeyRange.ALL)) : role.allow();
            return PagedMessage.of(
                    AuthRoleGetResponse.newBuilder().setHeader(headers.now()).build(),
                    AuthRoleGetResponse.PERM_FIELD_NUMBER,
                    Lists.transform(allow, EtcdAccounts::message),
                    parts);
        });
    }

    private CompletableFuture<PagedMessage> list(Request request, AuthRoleListRequest message) {
        return tokens.latest(request.linearizable(), request.executor())
                .thenApply(all -> PagedMessage.of(
                        AuthRoleListResponse.newBuilder()
                                .setHeader(headers.now())
                                .build(),
                        AuthRoleListResponse.ROLES_FIELD_NUMBER,
                        all.roles().keySet(),
                        parts));
    }
}
