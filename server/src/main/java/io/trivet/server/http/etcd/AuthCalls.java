package io.trivet.server.http.etcd;

import io.trivet.etcd.AuthDisableRequest;
import io.trivet.etcd.AuthEnableRequest;
import io.trivet.etcd.AuthStatusRequest;
import io.trivet.etcd.AuthStatusResponse;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.AuthenticateResponse;
import io.trivet.server.auth.Authenticator;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.AccountWrites;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.TokenRequirement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * {@code etcdserverpb.Auth}: turns authentication on and off, and logs clients in. {@link UserCalls} and
 * {@link RoleCalls} have the rest. A user is a token whose secret is derived from a password; any other token can log
 * in with its name and secret.
 */
final class AuthCalls {
    static final EtcdService AUTH = new EtcdService("etcdserverpb.Auth", "/v3/auth/", Rule.ADMIN, EtcdApi.REST);

    private final Authenticator authenticator;
    private final TokenService tokens;
    private final AccountWrites accounts;
    private final AuthEnable enable;
    private final ResponseHeaders headers;
    private final Executor parts;

    AuthCalls(Services services, Authenticator authenticator, ResponseHeaders headers) {
        this.authenticator = authenticator;
        this.tokens = services.tokens();
        this.accounts = new AccountWrites(services);
        this.enable = new AuthEnable(services, accounts);
        this.headers = headers;
        this.parts = services.lists().parts();
    }

    void addTo(EtcdMethods methods, Limits limits) {
        EtcdService open = AUTH.with(Rule.OPEN);
        methods.add(
                open.read("Authenticate", "authenticate"),
                AuthenticateRequest.getDefaultInstance(),
                this::authenticate);
        methods.add(open.read("AuthStatus", "status"), AuthStatusRequest.getDefaultInstance(), this::status);
        methods.add(
                AUTH.write("AuthEnable", "enable"),
                AuthEnableRequest.getDefaultInstance(),
                (request, message) -> enable.run(request).thenApply(done -> headers.alone()));
        methods.add(
                AUTH.write("AuthDisable", "disable"),
                AuthDisableRequest.getDefaultInstance(),
                (request, message) -> accounts.change(request, this::disable).thenApply(done -> headers.alone()));
        new UserCalls(authenticator.passwords(), tokens, accounts, headers, parts).addTo(methods);
        new RoleCalls(tokens, accounts, headers, parts).addTo(methods, limits);
    }

    /**
     * Refused if tokens would still be required afterwards: by the cluster's stored requirement, or by this node's root token.
     */
    private @Nullable AccountChange disable(Accounts all) {
        if (all.requirement() == TokenRequirement.STORED) {
            throw new GrpcStatus(
                            Code.FAILED_PRECONDITION,
                            "etcdserver: the cluster has stored that it requires tokens: run trivet auth clear with the root token,"
                                    + " and then remove auth.root_token and auth.root_token_file from the configuration of each node")
                    .exception();
        } else if (authenticator.isConfigured()) {
            throw new GrpcStatus(
                            Code.FAILED_PRECONDITION,
                            "etcdserver: the configuration of this node turns authentication on: remove auth.root_token and"
                                    + " auth.root_token_file there")
                    .exception();
        }
        return all.usersEnabled() ? new AccountChange.Enable(false) : null;
    }

    private CompletableFuture<AuthenticateResponse> authenticate(Request request, AuthenticateRequest message) {
        request.setSubjects(() -> List.of(AuditSubject.ofAccount("user", message.getName())));
        CompletableFuture<Boolean> isOn = authenticator.isOn()
                ? CompletableFuture.completedFuture(true)
                : authenticator.isOnNow(request.executor());
        return isOn.thenCompose(on -> {
                    if (!on) {
                        throw EtcdErrors.AUTH_IS_OFF.exception();
                    } else if (message.getName().isEmpty()) {
                        throw EtcdErrors.NO_USER.exception();
                    }
                    return authenticator.login(
                            message.getName(),
                            message.getPassword(),
                            request.authorization().caller().address(),
                            request.executor());
                })
                .thenApply(secret -> AuthenticateResponse.newBuilder()
                        .setHeader(headers.now())
                        .setToken(secret)
                        .build())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(EtcdErrors.login(failure)));
    }

    private CompletableFuture<AuthStatusResponse> status(Request request, AuthStatusRequest message) {
        return authenticator
                .isOnNow(request.executor())
                .thenApply(isOn -> AuthStatusResponse.newBuilder()
                        .setHeader(headers.now())
                        .setEnabled(isOn)
                        .setAuthRevision(tokens.known().revision())
                        .build());
    }
}
