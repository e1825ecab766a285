package io.trivet.server.http.etcd;

import com.google.common.collect.Iterables;
import com.google.protobuf.Message;
import io.trivet.etcd.AuthUserAddRequest;
import io.trivet.etcd.AuthUserChangePasswordRequest;
import io.trivet.etcd.AuthUserDeleteRequest;
import io.trivet.etcd.AuthUserGetRequest;
import io.trivet.etcd.AuthUserGetResponse;
import io.trivet.etcd.AuthUserGrantRoleRequest;
import io.trivet.etcd.AuthUserListRequest;
import io.trivet.etcd.AuthUserListResponse;
import io.trivet.etcd.AuthUserRevokeRoleRequest;
import io.trivet.server.auth.Passwords;
import io.trivet.server.auth.Secrets;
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
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.PutUser;
import io.trivet.statemachine.command.AccountChange.Role;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The users of {@code etcdserverpb.Auth}. */
final class UserCalls {
    private final Passwords passwords;
    private final TokenService tokens;
    private final AccountWrites accounts;
    private final ResponseHeaders headers;
    private final Executor parts;

    /** @param parts produces the parts of long responses */
    UserCalls(
            Passwords passwords, TokenService tokens, AccountWrites accounts, ResponseHeaders headers, Executor parts) {
        this.passwords = passwords;
        this.tokens = tokens;
        this.accounts = accounts;
        this.headers = headers;
        this.parts = parts;
    }

    void addTo(EtcdMethods methods) {
        EtcdService auth = AuthCalls.AUTH;
        methods.add(auth.write("UserAdd", "user/add"), AuthUserAddRequest.getDefaultInstance(), this::add);
        methods.add(
                auth.write("UserChangePassword", "user/changepw"),
                AuthUserChangePasswordRequest.getDefaultInstance(),
                this::changePassword);
        methods.addPaged(
                auth.with(Rule.IN_HANDLER).read("UserGet", "user/get"),
                AuthUserGetRequest.getDefaultInstance(),
                this::get);
        methods.addPaged(auth.read("UserList", "user/list"), AuthUserListRequest.getDefaultInstance(), this::list);
        methods.add(
                auth.write("UserDelete", "user/delete"),
                AuthUserDeleteRequest.getDefaultInstance(),
                (request, message) -> change(request, message.getName(), UserCalls::deletion));
        methods.add(
                auth.write("UserGrantRole", "user/grant"),
                AuthUserGrantRoleRequest.getDefaultInstance(),
                (request, message) ->
                        change(request, message.getUser(), (all, user) -> granted(all, user, message.getRole())));
        methods.add(
                auth.write("UserRevokeRole", "user/revoke"),
                AuthUserRevokeRoleRequest.getDefaultInstance(),
                (request, message) ->
                        change(request, message.getName(), (all, user) -> revoked(all, user, message.getRole())));
    }

    private CompletableFuture<Message> add(Request request, AuthUserAddRequest message) {
        String name = message.getName();
        if (name.isEmpty()) {
            throw EtcdErrors.NO_USER.exception();
        }
        String password = message.getOptions().getNoPassword() ? "" : message.getPassword();
        request.setSubjects(() -> List.of(AuditSubject.ofAccount("user", name)));
        return tokens.latest(request.linearizable(), request.executor())
                .thenCompose(all -> {
                    requireNew(all, name); // before the slow hashes, as scripts add their users at each start
                    return passwords.user(Secrets.newId(), name, password, address(request));
                })
                .thenComposeAsync(
                        user -> accounts.change(request, all -> {
                            requireNew(all, name);
                            return user;
                        }),
                        request.executor())
                .thenApply(done -> headers.alone());
    }

    private static void requireNew(Accounts all, String name) {
        if (all.user(name) != null) {
            throw EtcdErrors.USER_EXISTS.exception();
        }
    }

    private static InetAddress address(Request request) {
        return request.authorization().caller().address();
    }

    /** Changes a user's password, which revokes the user's previous secret. */
    private CompletableFuture<Message> changePassword(Request request, AuthUserChangePasswordRequest message) {
        String name = message.getName();
        request.setSubjects(() -> List.of(AuditSubject.ofAccount("user", name)));
        return tokens.latest(request.linearizable(), request.executor())
                .thenCompose(all -> passwords.user(user(all, name).id(), name, message.getPassword(), address(request)))
                .thenComposeAsync(
                        made -> change(
                                request,
                                name,
                                (all, user) -> new PutUser(
                                        user.id(),
                                        name,
                                        made.hash(),
                                        made.login().with(login(user).roles()))),
                        request.executor());
    }

    /** Returns a user's roles. Users may read their own. */
    private CompletableFuture<PagedMessage> get(Request request, AuthUserGetRequest message) {
        return tokens.latest(request.linearizable(), request.executor()).thenApply(all -> {
            Token user = all.user(message.getName());
            String caller = request.authorization().caller().token();
            request.authorization().requireAdminOr(user != null && user.id().equals(caller));
            return PagedMessage.of(
                    AuthUserGetResponse.newBuilder().setHeader(headers.now()).build(),
                    AuthUserGetResponse.ROLES_FIELD_NUMBER,
                    login(user(all, message.getName())).roles(),
                    parts);
        });
    }

    private CompletableFuture<PagedMessage> list(Request request, AuthUserListRequest message) {
        return tokens.latest(request.linearizable(), request.executor())
                .thenApply(all -> PagedMessage.of(
                        AuthUserListResponse.newBuilder()
                                .setHeader(headers.now())
                                .build(),
                        AuthUserListResponse.USERS_FIELD_NUMBER,
                        Iterables.transform(
                                Iterables.filter(all.byName().values(), token -> token.login() != null), Token::name),
                        parts));
    }

    /** Changes a user that must exist. */
    private CompletableFuture<Message> change(
            Request request, String name, BiFunction<Accounts, Token, @Nullable AccountChange> decision) {
        request.setSubjects(() -> List.of(AuditSubject.ofAccount("user", name)));
        return accounts.change(request, all -> decision.apply(all, user(all, name)))
                .thenApply(done -> headers.alone());
    }

    private static Token user(Accounts all, String name) {
        Token user = all.user(name);
        if (user == null) {
            throw EtcdErrors.USER_NOT_FOUND.exception();
        }
        return user;
    }

    private static Login login(Token user) {
        return Objects.requireNonNull(user.login());
    }

    /** While authentication is on, there is always an administrator. */
    private static void requireNotRoot(Accounts all, Token user) {
        if (all.usersEnabled() && user.name().equals(Role.ROOT)) {
            throw EtcdErrors.INVALID_MANAGEMENT.exception();
        }
    }

    private static AccountChange deletion(Accounts all, Token user) {
        requireNotRoot(all, user);
        return new AccountChange.DeleteUser(user.id());
    }

    private static @Nullable AccountChange granted(Accounts all, Token user, String role) {
        if (!role.equals(Role.ROOT) && !all.roles().containsKey(role)) {
            throw EtcdErrors.ROLE_NOT_FOUND.exception();
        }
        List<String> roles = new ArrayList<>(login(user).roles());
        if (roles.contains(role)) {
            return null;
        }
        roles.add(role);
        Collections.sort(roles);
        return with(user, roles);
    }

    private static AccountChange revoked(Accounts all, Token user, String role) {
        List<String> roles = new ArrayList<>(login(user).roles());
        if (role.equals(Role.ROOT)) {
            requireNotRoot(all, user);
        }
        if (!roles.remove(role)) {
            throw EtcdErrors.ROLE_NOT_GRANTED.exception();
        }
        return with(user, roles);
    }

    private static AccountChange with(Token user, List<String> roles) {
        return new PutUser(user.id(), user.name(), user.hash(), login(user).with(List.copyOf(roles)));
    }
}
