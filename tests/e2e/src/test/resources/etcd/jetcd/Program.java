import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What programs do with jetcd. Arguments: endpoints with commas, and with TLS and tokens the CA's file, a name, a secret. */
public class Program {
    private static final long LIMIT = 30;

    public static void main(String[] args) throws Exception {
        ClientBuilder builder = Client.builder().endpoints(args[0].split(","));
        if (args.length > 1) {
            builder.sslContext(tls -> tls.trustManager(new File(args[1]))).user(text(args[2])).password(text(args[3]));
        }
        try (Client client = builder.build()) {
            keys(client.getKVClient());
            System.out.println("keys");
            watches(client);
            System.out.println("watches");
            leases(client);
            System.out.println("leases");
            locks(client);
            System.out.println("locks");
            elections(client);
            System.out.println("elections");
        }
        System.exit(0);
    }

    private static void keys(KV keys) throws Exception {
        for (int i = 0; i < 30; i++) {
            await(keys.put(text("java/" + (10 + i)), text("" + i)));
        }
        GetOption page = GetOption.builder()
                .isPrefix(true)
                .withLimit(2)
                .withSortField(GetOption.SortTarget.MOD)
                .withSortOrder(GetOption.SortOrder.DESCEND)
                .build();
        GetResponse newest = await(keys.get(text("java/"), page));
        check("29 28 of 30 true", values(newest.getKvs()) + " of " + newest.getCount() + " " + newest.isMore());
        TxnResponse swapped = await(keys.txn()
                .If(new Cmp(text("java/10"), Cmp.Op.EQUAL, CmpTarget.value(text("0"))))
                .Then(Op.put(text("java/10"), text("zero"), PutOption.builder().withPrevKV().build()))
                .Else(Op.get(text("java/10"), GetOption.DEFAULT))
                .commit());
        check("true 0", swapped.isSucceeded() + " " + values(List.of(swapped.getPutResponses().get(0).getPrevKv())));
        DeleteOption all = DeleteOption.builder().isPrefix(true).build();
        check("30", await(keys.delete(text("java/"), all)).getDeleted());
    }

    private static void watches(Client client) throws Exception {
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        CountDownLatch created = new CountDownLatch(1);
        WatchOption told = WatchOption.builder().isPrefix(true).withPrevKV(true).withCreateNotify(true).build();
        try (Watch.Watcher watcher = client.getWatchClient().watch(text("feed/"), told, answer -> {
            if (answer.isCreatedNotify()) {
                created.countDown();
            }
            events.addAll(answer.getEvents());
        })) {
            created.await(LIMIT, TimeUnit.SECONDS);
            await(client.getKVClient().put(text("feed/a"), text("1")));
            await(client.getKVClient().put(text("feed/a"), text("2")));
            await(client.getKVClient().delete(text("feed/a")));
            StringBuilder seen = new StringBuilder();
            for (int i = 0; i < 3; i++) {
                WatchEvent event = events.poll(LIMIT, TimeUnit.SECONDS);
                seen.append(event.getEventType()).append(' ').append(event.getPrevKV().getValue()).append(' ');
            }
            check("PUT  PUT 1 DELETE 2 ", seen);
        }
    }

    private static void leases(Client client) throws Exception {
        Lease leases = client.getLeaseClient();
        KV keys = client.getKVClient();
        long lease = await(leases.grant(10)).getID();
        await(keys.put(text("session"), text("here"), PutOption.builder().withLeaseId(lease).build()));
        CountDownLatch renewals = new CountDownLatch(2);
        try (CloseableClient keeper = leases.keepAlive(lease, Observers.observer(answer -> renewals.countDown()))) {
            check("true", renewals.await(LIMIT, TimeUnit.SECONDS));
            check("here", values(await(keys.get(text("session"))).getKvs()));
            LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
            check("[session]", await(leases.timeToLive(lease, withKeys)).getKeys());
        }
        await(leases.revoke(lease));
        check("0", await(keys.get(text("session"))).getCount());
    }

    private static void locks(Client client) throws Exception {
        long first = await(client.getLeaseClient().grant(60)).getID();
        long second = await(client.getLeaseClient().grant(60)).getID();
        ByteSequence held = await(client.getLockClient().lock(text("printer"), first)).getKey();
        var waiting = client.getLockClient().lock(text("printer"), second);
        check("false", waiting.isDone());
        await(client.getLockClient().unlock(held));
        await(client.getLockClient().unlock(await(waiting).getKey()));
    }

    private static void elections(Client client) throws Exception {
        long lease = await(client.getLeaseClient().grant(60)).getID();
        CampaignResponse won = await(client.getElectionClient().campaign(text("boss"), lease, text("ann")));
        await(client.getElectionClient().proclaim(won.getLeader(), text("Ann")));
        LeaderResponse leader = await(client.getElectionClient().leader(text("boss")));
        check("Ann", values(List.of(leader.getKv())));
        await(client.getElectionClient().resign(won.getLeader()));
    }

    private static <T> T await(CompletableFuture<T> answer) throws Exception {
        return answer.get(LIMIT, TimeUnit.SECONDS);
    }

    private static ByteSequence text(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static String values(List<KeyValue> records) {
        return String.join(" ", records.stream().map(record -> record.getValue().toString()).toList());
    }

    private static void check(String expected, Object found) {
        if (!expected.equals(found.toString())) {
            throw new AssertionError("expected " + expected + ", found " + found);
        }
    }
}
