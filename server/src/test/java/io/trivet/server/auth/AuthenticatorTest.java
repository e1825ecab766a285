package io.trivet.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.metrics.Selector;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WriteService;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.RecordedLog;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which client a node takes a request for. The cluster may be ahead of the node, which learns that by a linearizable read. */
class AuthenticatorTest {

    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();
    private static final String ROOT_TOKEN = "the-root-token-of-the-configuration";
    private static final String ID = "0123456789abcdef";
    private static final String SECRET = Secrets.create(ID);
    private static final Permission READ = new Permission(Access.READ, KeyRange.ALL);

    private final ManualScheduler clock = new ManualScheduler();
    private final List<Supplier<Command>> unapplied = new ArrayList<>();
    private @Nullable FailureException withoutQuorum;
    private @Nullable Duration staleness;
    private long clusterMillis;

    /** The log's entries have the wall clock 0. */
    private long wallMillis;

    private AppliedLog log;

    @AutoClose
    private Store store;

    @AutoClose
    private Authenticator authenticator;

    @AutoClose
    private final Metrics metrics = new Metrics();

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        openNewStore(directory);
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        start();
    }

    private void openNewStore(Path directory) {
        store = Store.open(directory.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                if (withoutQuorum != null) {
                    return CompletableFuture.failedFuture(withoutQuorum);
                }
                catchUp();
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public @Nullable Duration staleness() {
                return staleness;
            }

            @Override
            public long clusterMillis() {
                return clusterMillis;
            }
        };
    }

    private void configure(String... settings) throws ConfigException {
        authenticator = new Authenticator(
                clock, ConfigLoader.load(null, List.of(settings)).auth());
    }

    private void start(String... settings) throws ConfigException {
        configure(settings);
        StoreAccess access = log.access(clock, 10);
        authenticator.use(new TokenService(
                access,
                new WriteService(access, 1 << 20),
                store,
                Duration.ZERO,
                () -> Instant.ofEpochMilli(wallMillis)));
    }

    /** The cluster commits a command that this node does not have yet. */
    private void commit(Command command) {
        unapplied.add(() -> command);
    }

    private void commit(AccountChange change) {
        unapplied.add(() -> new Command.ChangeAccounts(store.accounts().revision(), change));
    }

    private void catchUp() {
        unapplied.forEach(command ->
                log.propose(new Write(command.get(), TokenVersion.ROOT, null, null), 0, null, Runnable::run));
        unapplied.clear();
    }

    private void commitToken(long ttlMillis) {
        commit(new Command.CreateToken(
                ID, "app", Secrets.hash(SECRET), List.of(READ), ttlMillis, ttlMillis == 0 ? "" : "1s"));
    }

    /** The user has a password that is quick to check. Returns its secret. */
    private String commitUser(String password, String... roles) throws GeneralSecurityException {
        byte[] salt = {1};
        String secret = Secrets.of(
                ID,
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                        .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 1, 256))
                        .getEncoded());
        commit(new AccountChange.PutUser(
                ID, "user", Secrets.hash(secret), new AccountChange.Login(salt, 1, List.of(roles))));
        return secret;
    }

    private CompletableFuture<Authorization> withToken(@Nullable String secret, boolean latest) {
        Credentials credentials = new Credentials(secret == null ? null : "bearer " + secret, null);
        return authenticator.authenticate(credentials, ADDRESS, latest, Runnable::run);
    }

    private CompletableFuture<Authorization> withCertificate(String name, boolean latest) {
        return authenticator.authenticate(new Credentials(null, name), ADDRESS, latest, Runnable::run);
    }

    private CompletableFuture<String> login(String name, String password) {
        return authenticator.login(name, password, ADDRESS, Runnable::run);
    }

    private static <T extends Failure> T assertFails(Class<T> kind, CompletableFuture<?> result) {
        return assertInstanceOf(
                kind,
                Failure.of(assertThrows(CompletionException.class, () -> result.getNow(null))
                        .getCause()));
    }

    @Test
    void when_aNodeCannotConfirmThatAuthenticationIsOff_then_itLetsNoClientOperate() {
        assertTrue(withToken(null, true).join().allowsAll());
        commit(new AccountChange.Enable(true));

        withoutQuorum = FailureException.late("no response");
        assertEquals(
                Failure.Cause.NO_LEADER,
                assertFails(Failure.Unavailable.class, withToken(null, true)).cause());
        assertFails(Failure.Unavailable.class, authenticator.isOnNow(Runnable::run));
        Authorization stale = withToken(null, false).join();
        assertNull(stale.token(), "so replicas refuse its writes");

        withoutQuorum = null;
        assertFails(Failure.Unauthenticated.class, withToken(null, true));
        assertThrows(FailureException.class, stale::requireCurrent);
        assertThrows(FailureException.class, stale::now);
        assertTrue(stale.hasLostAccess());
        assertFalse(stale.mayStillRead(KeyRange.ALL));
    }

    @Test
    void when_authenticationWasOn_then_aClientWithoutATokenIsRefusedUntilTheClusterSaysOtherwise() {
        commit(new AccountChange.Enable(true));
        catchUp();
        commit(new AccountChange.Enable(false));

        withoutQuorum = FailureException.noLeader("");
        assertFails(Failure.Unauthenticated.class, withToken(null, false));
        withoutQuorum = null;
        assertTrue(withToken(null, false).join().allowsAll());
    }

    @Test
    void when_theClusterRequiresTokens_then_onlyRootClearsThat_andANodeWithoutARootTokenSaysSo() throws Exception {
        Write clear = new Write(new Command.RequireTokens(TokenRequirement.CLEARED, false));
        assertThrows(FailureException.class, () -> withToken(null, false).join().require(clear));
        commit(new Command.RequireTokens(TokenRequirement.STORED, true));
        catchUp();
        String hint = "has no root token";
        assertTrue(assertFails(Failure.Unauthenticated.class, withToken(ROOT_TOKEN, false))
                .detail()
                .contains(hint));

        start("auth.root_token=" + ROOT_TOKEN);
        assertFalse(assertFails(Failure.Unauthenticated.class, withToken(null, false))
                .detail()
                .contains(hint));
        withToken(ROOT_TOKEN, false).join().require(clear);
    }

    @Test
    void when_aNodeHasNoStoreYet_then_itKnowsOnlyTheRootToken() throws Exception {
        configure();
        assertFalse(authenticator.isConfigured() || authenticator.usesCertificates() || authenticator.isOn());
        assertFails(Failure.Unavailable.class, withToken(null, false));
        assertFails(Failure.Unavailable.class, authenticator.isOnNow(Runnable::run));

        configure("auth.root_token=" + ROOT_TOKEN);
        assertTrue(authenticator.isConfigured() && authenticator.isOn());
        assertTrue(withToken(ROOT_TOKEN, true).join().allowsAll());
        assertTrue(authenticator.isRoot(new Credentials("Bearer " + ROOT_TOKEN, null)));
        assertFalse(authenticator.isRoot(new Credentials("Bearer " + SECRET, null)));
        assertFalse(authenticator.isRoot(new Credentials(null, "root")));
        assertFails(Failure.Unauthenticated.class, withToken(null, false));
        assertFails(Failure.Unavailable.class, withToken(SECRET, false));
        assertFails(Failure.Unavailable.class, withCertificate("app", false));
        assertFails(Failure.Unavailable.class, login("user", "password"));
        assertFalse(Authenticator.openCall(ADDRESS).allowsAll());
        assertTrue(Authenticator.openCall(ADDRESS).isCurrent());
    }

    @Test
    void when_aTokenIsShown_then_onlyItsOwnSecretCounts_untilItExpires() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        commitToken(1_000);
        Authorization app = withToken(SECRET, false).join();
        assertEquals(new Caller(ID, "app", ADDRESS), app.caller());
        assertEquals(Access.READ, app.allow().get(0).access());
        assertEquals(TokenVersion.ROOT, withToken(ROOT_TOKEN, false).join().token());
        assertTrue(withToken(ROOT_TOKEN, false).join().isCurrent());
        for (String wrong : List.of(Secrets.create(ID), Secrets.create(Secrets.newId()), "anything")) {
            assertFails(Failure.Unauthenticated.class, withToken(wrong, false));
        }

        assertTrue(store.accounts().allow(app.token(), store.time()));

        clusterMillis = 999;
        assertSame(app, app.now());
        assertTrue(
                app.isCurrent() && app.lasting().isCurrent() && app.mayStillRead(KeyRange.ALL) && !app.hasLostAccess());
        clusterMillis = 1_000;
        assertTrue(app.hasLostAccess() && !app.isCurrent());
        assertFails(Failure.Unauthenticated.class, withToken(SECRET, false));
    }

    /** Starts a node with a token that has some hours left. */
    private void startWithToken(int ttlDays, int hoursLeft) throws ConfigException {
        start("auth.root_token=" + ROOT_TOKEN);
        commitToken(Duration.ofDays(ttlDays).toMillis());
        catchUp();
        clusterMillis = Duration.ofDays(ttlDays).minusHours(hoursLeft).toMillis();
        authenticator.addMeters(metrics);
    }

    /** The hours until the first token in use expires, after the next check; -1 without a warning. */
    private long warnedHours() {
        clock.advance(ExpiringTokens.INTERVAL);
        double expiry = metrics.read(Selector.of("trivet.token.expiry.timestamp.seconds"))[0];
        return Double.isNaN(expiry)
                ? -1
                : Math.round((expiry - (double) Instant.now().getEpochSecond()) / 3600);
    }

    private double expiredInUse() {
        return metrics.read(Selector.of("trivet.tokens.expired.in.use"))[0];
    }

    @ParameterizedTest
    @CsvSource({"90, 216, 216", "90, 217, -1", "365, 336, 336", "365, 337, -1", "7, 16, 16", "6, 1, -1"})
    void when_aLongLivedTokenIsUsedInItsLastTenth_then_theNodeWarns(int ttlDays, int hoursLeft, int warned)
            throws Exception {
        startWithToken(ttlDays, hoursLeft);
        assertFails(Failure.Unauthenticated.class, withToken(Secrets.create(ID), false));
        assertEquals(-1, warnedHours(), "a wrong secret is no use");

        try (RecordedLog logged = new RecordedLog(ExpiringTokens.class)) {
            for (int i = 0; i < 2; i++) {
                withToken(SECRET, false).join();
                assertEquals(warned, warnedHours());
            }
            List<String> lines = logged.warningsOfThisThread();
            assertEquals(warned < 0 ? 0 : 1, lines.size(), lines::toString);
            lines.forEach(
                    line -> assertTrue(line.startsWith("the token 'app' with the ID " + ID + " expires at "), line));
        }

        clusterMillis = Duration.ofDays(ttlDays).toMillis();
        for (int i = 0; i < 2; i++) {
            assertFails(Failure.Unauthenticated.class, withToken(SECRET, false));
            assertEquals(-1, warnedHours());
            assertEquals(warned < 0 ? 0 : 1, expiredInUse());
        }
    }

    @Test
    void when_aTokenIsLeftOrRevoked_then_theWarningEnds_butNotWhileAStreamHasIt() throws Exception {
        startWithToken(90, 1_000);
        Authorization stream = withToken(SECRET, false).join();
        clusterMillis = Duration.ofDays(89).toMillis();
        assertEquals(-1, warnedHours());

        assertTrue(stream.isCurrent());
        clock.advance(Duration.ofDays(1));
        assertEquals(24, warnedHours(), "a daily job");
        clock.advance(Duration.ofHours(2));
        assertEquals(-1, warnedHours());

        withCertificate("app", false).join();
        assertEquals(24, warnedHours());
        commit(new Command.DeleteToken(ID));
        catchUp();
        assertEquals(-1, warnedHours());
        assertEquals(0, expiredInUse());
    }

    @Test
    void when_theClustersTimeHasStoodStill_then_aTokenEndsByTheWallClock() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        commitToken(1_000);
        commit(new Command.ChangeToken(ID, List.of(READ)));
        wallMillis = 999;
        Authorization app = withToken(SECRET, false).join();
        assertEquals(SECRET, login("app", SECRET).join());

        wallMillis = 1_000;
        assertTrue(app.hasLostAccess() && !app.isCurrent() && !app.mayStillRead(KeyRange.ALL));
        assertFails(Failure.Unauthenticated.class, withToken(SECRET, false));
        assertFails(Failure.Unauthenticated.class, login("app", SECRET));
        assertFails(Failure.Forbidden.class, withCertificate("app", false));
        assertTrue(store.accounts().allow(app.token(), store.time()), "the wall clock decides nothing in the store");
    }

    @Test
    void when_aTokenIsChangedOrRevoked_then_thatCountsOnceTheNodeHasAsked() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        commitToken(0);
        Authorization before = withCertificate("app", false).join();
        TokenVersion version = before.token();
        commit(new Command.ChangeToken(ID, List.of(new Permission(Access.OPERATE, null))));
        assertEquals(Access.READ, withToken(SECRET, false).join().allow().get(0).access());
        assertEquals(
                Access.READ, withCertificate("app", false).join().allow().get(0).access());

        Authorization after = withToken(SECRET, true).join();
        assertEquals(after.allow(), before.now().allow());
        assertFalse(before.isCurrent() || before.mayStillRead(KeyRange.ALL));
        assertEquals(version, before.token());
        assertFalse(store.accounts().allow(version, store.time()));
        assertTrue(store.accounts().allow(after.token(), store.time()));
        assertFalse(store.accounts().isCurrent(version, store.time()));
        assertTrue(store.accounts().isCurrent(after.token(), store.time()));

        commit(new Command.DeleteToken(ID));
        assertFails(Failure.Forbidden.class, withCertificate("app", true));
        assertTrue(after.hasLostAccess());
    }

    @Test
    void when_theRootTokenIsReplacedInItsFile_then_callsWithTheOldOneEnd(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), ROOT_TOKEN);
        authenticator = new Authenticator(
                clock,
                new NodeConfig.Auth(
                        ConfigLoader.load(null, List.of()).auth().rootToken(), file, true, true, Duration.ZERO, true));
        assertTrue(authenticator.usesCertificates());
        Authorization root = withToken(ROOT_TOKEN, false).join();

        Files.writeString(file, "guessable");
        clock.advance(Duration.ofSeconds(1));
        assertTrue(root.isCurrent());
        assertFails(Failure.Unauthenticated.class, withToken("guessable", false));

        Files.writeString(file, "another-" + ROOT_TOKEN);
        clock.advance(Duration.ofSeconds(1));

        assertFalse(root.isCurrent());
    }

    @Test
    void when_manyWrongTokensCome_then_theirRefusalsAreLate() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        for (int i = 0; i <= WrongTokens.BURST; i++) {
            assertFails(Failure.Unauthenticated.class, withToken("wrong", false));
        }
        CompletableFuture<Authorization> late = withToken("wrong", false);
        assertFalse(late.isDone());

        clock.advance(Duration.ofSeconds(1));
        assertFails(Failure.Unauthenticated.class, late);
    }

    @Test
    void when_aUserIsMadeWhileAuthenticationIsOff_then_itCountsOnlyOnceThatIsOn() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        String secret = commitUser("password", "root");
        assertFails(Failure.Unauthenticated.class, withToken(secret, false));
        assertFails(Failure.Forbidden.class, withCertificate("user", false));

        commit(new AccountChange.Enable(true));
        assertTrue(withCertificate("user", false).join().allowsAll());
        assertTrue(withToken(secret, false).join().allowsAll());
    }

    @Test
    void when_aTokenOrAUserIsCalledRoot_then_onlyAUserWithThatRoleIsTheAdministrator() {
        commit(new Command.CreateToken(ID, "root", Secrets.hash(SECRET), List.of(READ), 0, ""));
        catchUp();
        assertFalse(store.accounts().hasUsersOrRoles() || store.accounts().hasRoot());
        assertNull(store.accounts().user("root"));

        for (List<String> roles : List.of(List.<String>of(), List.of("root"))) {
            commit(new AccountChange.PutUser(
                    "user", "root", Secrets.hash("any"), new AccountChange.Login(new byte[0], 0, roles)));
            catchUp();
            assertTrue(store.accounts().hasUsersOrRoles());
            assertEquals(!roles.isEmpty(), store.accounts().hasRoot());
        }
        assertEquals(ID, store.accounts().named("root").id(), "users do not count yet");
    }

    @Test
    void when_aUserLogsIn_then_itGetsItsSecret_alsoWithAPasswordThatIsNewToTheNode() throws Exception {
        String first = commitUser("first");
        commit(new AccountChange.Enable(true));
        catchUp();
        assertEquals(first, login("user", "first").join());
        assertEquals(first, login("user", first).join());
        assertFails(Failure.Unauthenticated.class, login("another", first));
        assertFails(Failure.Unauthenticated.class, login("user", "wrong"));
        Authorization loggedIn = withToken(first, false).join();

        String second = commitUser("second");
        assertEquals(second, login("user", "second").join());
        assertTrue(loggedIn.hasLostAccess() && !loggedIn.isCurrent());
        commitUser("third");
        assertFails(Failure.Unauthenticated.class, login("user", "first"));
    }

    @Test
    @Tag("gate:etcd")
    void when_aUserIsNewToTheNode_then_itCanLogIn() throws Exception {
        String secret = commitUser("password");
        commit(new AccountChange.Enable(true));

        assertEquals(secret, login("user", "password").join());
    }

    @Test
    void when_aUserGainsARole_then_itsCallsGoOn_andWhenAuthenticationIsOffTheyMayDoAll() throws Exception {
        commit(new AccountChange.PutRole(new AccountChange.Role("reader", List.of(READ), 0)));
        String secret = commitUser("password");
        commit(new AccountChange.Enable(true));
        catchUp();
        Authorization user = withToken(secret, false).join();

        commitUser("password", "reader");
        catchUp();
        assertTrue(user.isCurrent() && user.mayStillRead(KeyRange.ALL));
        assertTrue(store.accounts().allow(user.token(), store.time()));
        assertTrue(store.accounts().allow(TokenVersion.ROOT, store.time()));
        assertFalse(store.accounts().allow(null, store.time()));

        commit(new AccountChange.Enable(false));
        assertTrue(withCertificate("nobody", false).join().allowsAll());
        assertTrue(user.now().allowsAll());
        assertTrue(store.accounts().allow(null, store.time()));
    }

    @Test
    @Tag("gate:etcd")
    void when_aUserFromEtcdLogsInForTheFirstTime_then_itsSecretIsStored() {
        byte[] bcrypt = BCrypt.withDefaults().hash(4, "password".toCharArray());
        commit(new AccountChange.PutUser(
                ID, "user", Secrets.hash("none"), new AccountChange.Login(bcrypt, 0, List.of())));
        commit(new AccountChange.Enable(true));
        catchUp();

        String secret = login("user", "password").join();

        assertEquals("user", withToken(secret, false).join().caller().name());
    }

    @Test
    void when_aNodeIsStale_then_aStoredTokenIsNotConfirmed() throws Exception {
        start("auth.root_token=" + ROOT_TOKEN);
        commitToken(0);
        Authorization stored = withToken(SECRET, true).join();
        assertThrows(FailureException.class, stored::requireConfirmed);
        withToken(ROOT_TOKEN, false).join().requireConfirmed();

        staleness = Duration.ZERO;
        stored.requireConfirmed();
    }

    @Test
    void when_aStaleNodeHasTheUserRoot_then_itMayHaveMissedThatAuthenticationIsOn() {
        Authorization open = withToken(null, false).join();
        assertTrue(open.usesAnyLease());
        open.requireConfirmed();

        commitRoot();
        catchUp();
        assertThrows(FailureException.class, open::requireConfirmed);
        staleness = Duration.ZERO;
        open.requireConfirmed();
    }

    @Test
    void when_authenticationIsOnWithoutTheUserRoot_then_itNeedsARootToken() {
        assertFalse(store.accounts().needsRootToken());
        commit(new AccountChange.Enable(true));
        catchUp();
        assertTrue(store.accounts().needsRootToken());
        commitRoot();
        catchUp();
        assertFalse(store.accounts().needsRootToken());
    }

    private void commitRoot() {
        commit(new AccountChange.PutUser(
                ID, "root", Secrets.hash(SECRET), new AccountChange.Login(new byte[] {1}, 1, List.of("root"))));
    }
}
