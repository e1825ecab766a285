package io.trivet.bench.load.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls as a server sees them, which has three records and refuses each update. */
@Tag("gate")
class ApiServerConnectionTest {

    private static final int PAGE = 2;

    @AutoClose("shutdownGracefully")
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    private final Keyspace keyspace = new Keyspace("/registry/", 3, 64);
    private final Ledger ledger = new Ledger(keyspace);
    private final List<RangeRequest> ranges = new CopyOnWriteArrayList<>();

    @AutoClose("shutdownNow")
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Records())
                .build()
                .start();
    }

    private final class Records extends KVGrpc.KVImplBase {

        /** Its revision grows with each answer. */
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            ranges.add(request);
            RangeResponse.Builder page = RangeResponse.newBuilder().setHeader(revision(10 + ranges.size()));
            for (int key = 0; key < keyspace.keys() && page.getKvsCount() < PAGE; key++) {
                KeyValue record = record(key);
                if (compare(record.getKey(), request.getKey()) >= 0) {
                    page.addKvs(record).setMore(key < keyspace.keys() - 1);
                }
            }
            answer.onNext(page.build());
            answer.onCompleted();
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
            TxnResponse.Builder made = TxnResponse.newBuilder().setHeader(revision(9));
            if (request.getCompareCount() == 0) {
                made.setSucceeded(true);
            } else {
                assertEquals(9, request.getCompare(0).getModRevision());
                assertEquals(
                        request.getCompare(0).getKey(),
                        request.getFailure(0).getRequestRange().getKey());
                made.addResponses(ResponseOp.newBuilder()
                        .setResponseRange(RangeResponse.newBuilder().addKvs(record(0))));
            }
            answer.onNext(made.build());
            answer.onCompleted();
        }

        private KeyValue record(int key) {
            return KeyValue.newBuilder()
                    .setKey(ByteString.copyFrom(keyspace.key(key)))
                    .setValue(ByteString.copyFrom(keyspace.value(key, 1)))
                    .build();
        }

        private static ResponseHeader revision(long revision) {
            return ResponseHeader.newBuilder().setRevision(revision).build();
        }

        private static int compare(ByteString one, ByteString other) {
            return ByteString.unsignedLexicographicalComparator().compare(one, other);
        }
    }

    private LoadResult run(Work work) {
        GrpcChannels channels = new GrpcChannels(List.of(URI.create("http://127.0.0.1:" + server.getPort())));
        try (Generator generator = new Generator(
                loops.next(),
                (loop, client) -> new ApiServerConnection(channels.channel(loop, client), PAGE),
                1,
                ledger,
                true)) {
            generator.fill(keyspace.keys(), second -> {});
            return generator.run(work, Schedule.closedLoop(), Duration.ofSeconds(10), second -> {});
        } finally {
            channels.disconnect();
        }
    }

    /** One task, and no more. */
    private static Work once(Work endless) {
        int[] made = {0};
        return () -> made[0]++ == 0 ? endless.next() : null;
    }

    @Test
    void when_aListHasSeveralPages_then_allAreOfTheFirstRevision() {
        LoadResult result = run(once(Work.lists(keyspace.keys())));
        assertEquals(1, result.responses());
        assertEquals(List.of(), ledger.violations());
        assertEquals(
                List.of(0L, 11L), ranges.stream().map(RangeRequest::getRevision).toList());
    }

    @Test
    void when_anUpdateIsRefusedWithoutReason_then_itIsFound() {
        LoadResult result = run(once(Work.inOrder(Kind.CAS, 0, keyspace.keys())));
        assertEquals(Set.of("conflict"), result.errors().keySet());
        assertTrue(ledger.violations().get(0).contains("refused a compare-and-set"), ledger.violations()::toString);
    }
}
