package io.trivet.server.http;

import static io.trivet.server.http.Route.action;
import static io.trivet.server.http.Route.read;
import static io.trivet.server.http.Route.write;
import static io.trivet.server.http.WriteHeader.CONDITION;
import static io.trivet.server.http.WriteHeader.IDEMPOTENCY_KEY;
import static io.trivet.server.http.WriteHeader.LOCK;
import static io.trivet.server.http.WriteHeader.TTL;

import io.trivet.server.auth.Authenticator;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.access.RequirementHandler;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.access.TokenHandler;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.etcd.VersionCalls;
import io.trivet.server.http.etcd.rpc.EtcdMethod;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.http.page.PageHandler;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.v1.ArchiveHandler;
import io.trivet.server.http.v1.ClusterHandler;
import io.trivet.server.http.v1.HistoryHandler;
import io.trivet.server.http.v1.InitHandler;
import io.trivet.server.http.v1.JsonKvHandler;
import io.trivet.server.http.v1.KvHandler;
import io.trivet.server.http.v1.LeaseHandler;
import io.trivet.server.http.v1.ListHandler;
import io.trivet.server.http.v1.LockHandler;
import io.trivet.server.http.v1.LockListHandler;
import io.trivet.server.http.v1.LogLevelHandler;
import io.trivet.server.http.v1.QuotaHandler;
import io.trivet.server.http.v1.SnapshotHandler;
import io.trivet.server.http.v1.TakeoverHandler;
import io.trivet.server.http.v1.TransactionHandler;
import io.trivet.server.http.v1.UsageHandler;
import io.trivet.server.http.v1.WatchHandler;
import io.trivet.server.service.StoreAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The whole API on one screen. */
final class Routes {
    private static final String[] HOW_TO_READ = {"consistency", "max_stale", "revision", "at", "timeout", "wait"};
    private static final String[] HOW_TO_READ_A_KEY = {"key", "consistency", "max_stale", "revision", "at", "timeout"};
    private static final String[] HOW_TO_LIST = {
        "prefix",
        "start",
        "end",
        "limit",
        "reverse",
        "keys_only",
        "count_only",
        "delimiter",
        "cursor",
        "consistency",
        "max_stale",
        "revision",
        "at",
        "timeout"
    };
    private static final String[] WHICH_HISTORY = {
        "key", "prefix", "limit", "keys_only", "cursor", "consistency", "max_stale", "revision", "at", "timeout"
    };
    private static final String[] WHICH_QUOTA = {"prefix", "timeout"};
    private static final String[] HOW_TO_WATCH = {
        "prefix" + Parameters.REPEATED,
        "key" + Parameters.REPEATED,
        "start",
        "end",
        "from",
        "until",
        "limit",
        "initial",
        "previous",
        "keys_only",
        "timeout"
    };
    private static final String[] WHAT_TO_DELETE = {"prefix", "start", "end", "limit", "timeout"};
    private static final String[] WHICH_LOCKS = {
        "prefix", "start", "end", "limit", "consistency", "max_stale", "timeout"
    };
    private static final String[] WHICH_USAGE = {"prefix", "depth", "limit", "consistency", "max_stale", "timeout"};
    private static final String GET = "/get";
    private static final String SET = "/set";
    private static final String LIST = "/v1/kv";
    private static final String TRANSACTION = "/v1/txn";
    static final String WATCH = "/v1/watch";
    static final String RECORDS = "/v1/kv/";
    private static final String RECORD = RECORDS + "{key}";
    private static final String LEASES = LeaseHandler.PATH;
    private static final String LEASE = LEASES + "/{key}";
    private static final String LOCKED_KEY = LockHandler.PATH + "{key}";
    private static final String TOKENS = TokenHandler.PATH;
    private static final String TOKEN = TOKENS + "/{key}";
    private static final String MEMBERS = "/v1/cluster/members";
    private static final String MEMBER = MEMBERS + "/{key}";
    private static final String TAKEOVER = "/v1/cluster/takeover";
    private static final String LOG_LEVEL = "/v1/log-level";
    private static final String ARCHIVE = "/v1/archive";
    static final String METRICS = "/metrics";

    /** The path of the OpenAPI description, a file that is not generated. */
    static final String DESCRIPTION = "/openapi.json";

    /** The limit for a body with a token's permissions. */
    private static final BodyLimit PERMISSIONS = BodyLimit.of(64 << 10);

    private static final Route PAGE = read(PageHandler.PATH, Rule.OPEN, PageHandler::index);
    private static final Route PAGE_FILE = read(PageHandler.PATH + "{key}", Rule.OPEN, PageHandler::file);

    private Routes() {}

    static List<Route> of(
            Services services,
            Probes probes,
            Authenticator authenticator,
            RequestLoad load,
            MetricsHandler metrics,
            MonitorHandler monitor,
            InitHandler init,
            ResponseLimits responseLimits,
            NodeConfig config) {
        Limits limits = config.limits();
        Rule forMetrics = forMetrics(config);
        StoreAccess access = services.access();
        ClientWrites writes = new ClientWrites(services.reads(), services.writes(), services.leases());
        TokenHandler token = new TokenHandler(services, authenticator);
        RequirementHandler requirement = new RequirementHandler(writes);
        JsonKvHandler json = new JsonKvHandler(services.reads(), writes);
        KvHandler key = new KvHandler(services.reads(), services.waits(), writes);
        ListHandler list = new ListHandler(services.lists());
        LeaseHandler lease = new LeaseHandler(access, services.leases(), services.lists(), writes);
        LockHandler lock = new LockHandler(access, services.reads(), services.locks(), writes);
        LockListHandler lockList = new LockListHandler(services.lists());
        UsageHandler usage = new UsageHandler(services.usage());
        HistoryHandler history = new HistoryHandler(services.lists());
        QuotaHandler quota = new QuotaHandler(services.lists(), writes);
        TransactionHandler transaction = new TransactionHandler(access, writes);
        WatchHandler watch = new WatchHandler(services, responseLimits);
        ClusterHandler node = new ClusterHandler(services.cluster(), services.tokens(), monitor);
        TakeoverHandler takeover = new TakeoverHandler(services.cluster());
        SnapshotHandler snapshot = new SnapshotHandler(services.backups(), responseLimits);
        ArchiveHandler archive = new ArchiveHandler(services);
        LogLevelHandler logLevel = new LogLevelHandler(services.logLevels(), config.nodeId());
        CompletableFuture<Response> description =
                CompletableFuture.completedFuture(Response.ofResource(DESCRIPTION, Json.MEDIA_TYPE));
        List<Route> calls = List.of(
                read(GET, Rule.IN_HANDLER, json::get).query(HOW_TO_READ_A_KEY),
                write("POST", SET, Rule.IN_HANDLER, json::set)
                        .methods("POST", "PUT")
                        .headers(TTL, LOCK, IDEMPOTENCY_KEY)
                        .body(BodyLimit.ofSet(limits)),
                read(RECORD, Rule.READ_KEY, key::get).query(HOW_TO_READ),
                write("PUT", RECORD, Rule.WRITE_KEY, key::put)
                        .headers(CONDITION, TTL, LOCK, IDEMPOTENCY_KEY)
                        .body(BodyLimit.ofValue(limits)),
                write("POST", RECORD, Rule.WRITE_PREFIX, transaction::append)
                        .headers(TTL, LOCK, IDEMPOTENCY_KEY)
                        .body(BodyLimit.ofValue(limits)),
                write("DELETE", RECORD, Rule.WRITE_KEY, key::delete).headers(CONDITION, LOCK, IDEMPOTENCY_KEY),
                read(LIST, Rule.IN_HANDLER, list::get).query(HOW_TO_LIST),
                write("DELETE", LIST, Rule.IN_HANDLER, transaction::deleteRange)
                        .query(WHAT_TO_DELETE)
                        .refusingBody() // ignoring limit=10 there would delete the whole range
                        .headers(LOCK, IDEMPOTENCY_KEY),
                write("POST", TRANSACTION, Rule.IN_HANDLER, transaction::transact)
                        .headers(LOCK, IDEMPOTENCY_KEY)
                        .body(BodyLimit.ofTransaction(limits)),
                read(WATCH, Rule.IN_HANDLER, watch::get).methods("GET").query(HOW_TO_WATCH),
                read(UsageHandler.PATH, Rule.IN_HANDLER, usage::get).query(WHICH_USAGE),
                read(HistoryHandler.PATH, Rule.IN_HANDLER, history::get).query(WHICH_HISTORY),
                read(QuotaHandler.PATH, Rule.IN_HANDLER, quota::list).query("consistency", "max_stale", "timeout"),
                write("PUT", QuotaHandler.PATH, Rule.ADMIN, quota::set)
                        .query(WHICH_QUOTA)
                        .headers(IDEMPOTENCY_KEY),
                write("DELETE", QuotaHandler.PATH, Rule.ADMIN, quota::remove)
                        .query(WHICH_QUOTA)
                        .headers(IDEMPOTENCY_KEY),
                read(LEASES, Rule.READ_ALL, lease::list).query("timeout"),
                write("POST", LEASES, Rule.IN_HANDLER, lease::grant).headers(LOCK, IDEMPOTENCY_KEY),
                read(LEASE, Rule.IN_HANDLER, lease::get).query("timeout"),
                write("POST", LEASE, Rule.IN_HANDLER, lease::keepAlive).headers(LOCK, IDEMPOTENCY_KEY),
                write("DELETE", LEASE, Rule.IN_HANDLER, lease::revoke).headers(LOCK, IDEMPOTENCY_KEY),
                read(LockListHandler.PATH, Rule.IN_HANDLER, lockList::get).query(WHICH_LOCKS),
                write("POST", LOCKED_KEY, Rule.WRITE_KEY, lock::lock)
                        .headers(IDEMPOTENCY_KEY)
                        .body(BodyLimit.ofSet(limits)),
                write("PUT", LOCKED_KEY, Rule.WRITE_KEY, lock::renew)
                        .query("token", "timeout")
                        .headers(IDEMPOTENCY_KEY),
                write("DELETE", LOCKED_KEY, Rule.WRITE_KEY, lock::unlock)
                        .query("token", "after", "timeout")
                        .headers(IDEMPOTENCY_KEY),
                read(TOKENS, Rule.ADMIN, token::list).query("timeout"),
                tokenCreation(token),
                read(TOKENS + "/self", Rule.ANY_TOKEN, token::self).query("timeout"),
                read(TOKEN, Rule.ADMIN, token::get).query("timeout"),
                write("PUT", TOKEN, Rule.ADMIN, token::change).body(PERMISSIONS),
                write("DELETE", TOKEN, Rule.ADMIN, token::delete),
                write("PUT", RequirementHandler.PATH, Rule.ADMIN, requirement::store),
                write("DELETE", RequirementHandler.PATH, Rule.ADMIN, requirement::clear),
                read("/v1/cluster", Rule.ANY_TOKEN, node::status),
                read("/v1/cluster/history", Rule.ANY_TOKEN, monitor::history).query("after"),
                read("/v1/cluster/load", Rule.OPERATE_ALONE, monitor::load),
                write("POST", MEMBERS, Rule.OPERATE, node::addMember),
                write("PUT", MEMBER, Rule.OPERATE, node::changeMember),
                write("DELETE", MEMBER, Rule.OPERATE, node::removeMember),
                init(init, Rule.OPERATE_ALONE),
                action("POST", "/v1/cluster/leader", Rule.OPERATE, node::transfer),
                action("POST", "/v1/cluster/check", Rule.OPERATE, node::check),
                read(TAKEOVER, Rule.OPERATE_ALONE, takeover::plan),
                action("POST", TAKEOVER, Rule.OPERATE_ALONE, takeover::takeOver).query(),
                read("/v1/load", Rule.OPERATE_ALONE, load::get),
                read(LOG_LEVEL, Rule.OPERATE_ALONE, logLevel::get),
                action("PUT", LOG_LEVEL, Rule.OPERATE_ALONE, logLevel::put).query(),
                read("/v1/snapshot", Rule.BACKUP, snapshot::get).methods("GET").query("consistency", "timeout"),
                read("/v1/log", Rule.BACKUP, archive::log).methods("GET").query("after", "consistency", "timeout"),
                action("PUT", ARCHIVE, Rule.BACKUP, archive::report).query(),
                action("DELETE", ARCHIVE, Rule.OPERATE_ALONE, archive::forget).query(),
                read(METRICS, forMetrics, metrics::scrape),
                read(DESCRIPTION, Rule.OPEN, request -> description),
                PAGE,
                PAGE_FILE);
        return Stream.concat(calls.stream(), probes.routes().stream()).toList();
    }

    /** The routes of etcd's API, which has its own description. */
    static List<Route> ofEtcd(Probes probes, EtcdMethods methods) {
        List<Route> routes = new ArrayList<>(probes.routesOfEtcd());
        routes.add(read("/version", Rule.OPEN, VersionCalls::version));
        methods.all().forEach(method -> routes.add(route(method)));
        return routes;
    }

    private static Route route(EtcdMethod method) {
        Route call = method.isWrite()
                ? write("POST", method.path(), method.rule(), method.endpoint())
                : action("POST", method.path(), method.rule(), method.endpoint())
                        .ignoringHeaders();
        return (method.isWebSocket() ? call.overWebSocket() : call).query().body(BodyLimit.of(method.maxBody()));
    }

    /**
     * The calls that work before there is a store: whether the process is alive, what it is waiting for, its metrics, the
     * web page, and the order to form a cluster. Only a root token of the configuration is known by then.
     */
    static List<Route> whileStarting(Probes probes, MetricsHandler metrics, InitHandler init, NodeConfig config) {
        List<Route> routes = new ArrayList<>(forProbes(probes, forMetrics(config), metrics));
        routes.addAll(List.of(PAGE, PAGE_FILE, init(init, config.auth().isOn() ? Rule.OPERATE_ALONE : Rule.OPEN)));
        return routes;
    }

    /** It accepts an idempotency key, but no incarnation, as {@link Route#headers} would: only calls about data check that. */
    private static Route tokenCreation(TokenHandler token) {
        return new Route(
                Set.of("POST"),
                TOKENS,
                Rule.ADMIN,
                Set.of("timeout"),
                PERMISSIONS,
                Set.of(IDEMPOTENCY_KEY),
                true,
                token::create);
    }

    private static Route init(InitHandler handler, Rule rule) {
        return action("POST", InitHandler.PATH, rule, handler::init).query();
    }

    /** The probes and the metrics. */
    static List<Route> forProbes(Probes probes, Rule forMetrics, MetricsHandler metrics) {
        List<Route> routes = new ArrayList<>(probes.routes());
        routes.addAll(probes.routesOfEtcd());
        routes.add(read(METRICS, forMetrics, metrics::scrape));
        return routes;
    }

    private static Rule forMetrics(NodeConfig config) {
        return config.auth().openMetrics() ? Rule.OPEN : Rule.ANY_TOKEN;
    }

    /** Whether a path is for monitoring, and must be served even when other clients overload the node. */
    static boolean isForMonitoring(String path) {
        return path.startsWith(Probes.LIVE)
                || path.startsWith(Probes.READY)
                || path.equals(Probes.HEALTH)
                || path.equals(METRICS)
                || path.startsWith(PageHandler.PATH);
    }

    /**
     * The Cache-Control header of every response at a path. Data, and errors about it, may be cached if the cache
     * revalidates them each time. Nothing may compress them, which would make their entity tags weak. Everything else
     * describes this node at this moment.
     */
    static String cacheControl(String path) {
        return isDataPath(path) ? "no-cache, no-transform" : "no-store";
    }

    /** Whether calls at a path are about data, and not about this node. */
    static boolean isDataPath(String path) {
        return path.equals(GET)
                || path.equals(SET)
                || path.equals(LIST)
                || path.equals(TRANSACTION)
                || path.equals(WATCH)
                || path.equals(UsageHandler.PATH)
                || path.equals(HistoryHandler.PATH)
                || path.equals(QuotaHandler.PATH)
                || path.startsWith(RECORDS)
                || path.startsWith(LEASES)
                || path.equals(LockListHandler.PATH)
                || path.startsWith(LockHandler.PATH)
                || EtcdApi.has(path);
    }
}
