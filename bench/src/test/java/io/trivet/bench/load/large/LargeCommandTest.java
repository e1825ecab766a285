package io.trivet.bench.load.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.ToolCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole command against a store in memory, which fails or lies as the test says. */
@Tag("gate")
class LargeCommandTest {

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @AutoClose("shutdownNow")
    private Server server;

    private static final class Store extends KVGrpc.KVImplBase {
        private final NavigableMap<String, KeyValue> current = new TreeMap<>();
        private final NavigableMap<String, KeyValue> created = new TreeMap<>();
        private final String fault;
        private long revision = 1;

        Store(String fault) {
            this.fault = fault;
        }

        @Override
        public synchronized void txn(TxnRequest request, StreamObserver<TxnResponse> to) {
            boolean holds = request.getCompareList().stream()
                    .allMatch(compare -> compare.getModRevision()
                            == current.getOrDefault(compare.getKey().toStringUtf8(), KeyValue.getDefaultInstance())
                                    .getModRevision());
            if (holds && !fault.equals("refuses")) {
                revision++;
                request.getSuccessList().forEach(operation -> put(operation.getRequestPut()));
                if (fault.equals("loses responses") && revision % 250 == 0) {
                    to.onError(Status.UNAVAILABLE.asException());
                    return;
                }
            }
            ResponseHeader header =
                    ResponseHeader.newBuilder().setRevision(revision).build();
            to.onNext(TxnResponse.newBuilder()
                    .setHeader(header)
                    .setSucceeded(holds && !fault.equals("refuses"))
                    .build());
            to.onCompleted();
        }

        private void put(PutRequest put) {
            KeyValue record = KeyValue.newBuilder()
                    .setKey(put.getKey())
                    .setValue(put.getValue())
                    .setModRevision(revision)
                    .build();
            current.put(put.getKey().toStringUtf8(), record);
            created.putIfAbsent(put.getKey().toStringUtf8(), record);
        }

        @Override
        public synchronized void range(RangeRequest request, StreamObserver<RangeResponse> to) {
            String start = request.getKey().toStringUtf8();
            String end = request.getRangeEnd().isEmpty()
                    ? start + "\0"
                    : request.getRangeEnd().toStringUtf8();
            boolean isPast = request.getRevision() > 0 && !fault.equals("ignores the revision");
            Collection<KeyValue> found =
                    (isPast ? created : current).subMap(start, end).values();
            boolean miscounts =
                    fault.equals(request.getCountOnly() ? "miscounts" : "miscounts pages") && found.size() > 1;
            long limit = request.getCountOnly() ? 0 : Math.max(1, request.getLimit());
            to.onNext(RangeResponse.newBuilder()
                    .setCount(found.size() + (miscounts ? 1 : 0))
                    .addAllKvs(found.stream().limit(limit).toList())
                    .build());
            to.onCompleted();
        }
    }

    private int run(String fault) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Store(fault))
                .build()
                .start();
        String line =
                "--objects 1000 --value-size 64 --settle 0 --rounds 1 --seconds 1 --churn 0 --backups 0 --endpoints http://127.0.0.1:"
                        + server.getPort();
        List<String> options = new ArrayList<>(List.of(line.split(" ", -1)));
        options.addAll(List.of("--report", directory.toString()));
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        return CommandLines.run(new LargeCommand(), options, print, print);
    }

    private String printed() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void when_responsesOfWritesAreLost_then_theyAreRetriedAndCounted() throws IOException {
        assertEquals(ToolCommand.CORRECT, run("loses responses"), this::printed);
        JsonNode result =
                new ObjectMapper().readTree(directory.resolve("result.json").toFile());
        assertEquals(4, result.at("/creations/0/trivet/failed").asInt());
        assertEquals(2, result.at("/updates/0/trivet/failed").asInt());
    }

    @ParameterizedTest
    @CsvSource({
        "refuses, creations: a write of",
        "miscounts pages, first pages: a page's count",
        "miscounts, counts: the count is 1001",
        "ignores the revision, earlier pages: key"
    })
    void when_theStoreLies_then_theRunFailsInThatPhase(String fault, String violation) throws IOException {
        assertEquals(ToolCommand.VIOLATION, run(fault), this::printed);
        assertTrue(printed().contains("WRONG: trivet: " + violation), this::printed);
    }
}
