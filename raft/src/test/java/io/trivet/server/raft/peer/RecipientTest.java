package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A donor that would respond to everything, and one connection to it. */
class RecipientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<Kind> DATA = List.of(Kind.READ_LOG, Kind.OFFER_SNAPSHOT);

    @AutoClose
    private final TestMembers nodes = new TestMembers();

    private final Address donor = TestMembers.freeAddress();
    private final Set<String> members = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void serve() {
        members.add("member");
        ((JRaftRpcServer)
                        nodes.serve(donor, request -> CompletableFuture.completedFuture(PeerResponse.ok(new byte[0]))))
                .giveDataTo(members::contains);
    }

    private boolean gets(TestMembers asking, Kind kind, String body) {
        Deadline deadline = Deadline.after(TIMEOUT, SystemScheduler.INSTANCE);
        return asking.transport
                        .ask(donor, kind, body.getBytes(StandardCharsets.UTF_8), deadline)
                        .join()
                        .result()
                == PeerResponse.Result.OK;
    }

    /** What a node gets that asks as a repair does. */
    private List<Kind> granted(String instance) {
        return Stream.concat(Stream.of(Kind.REPORT_FOR_REPAIR), DATA.stream())
                .filter(kind -> gets(nodes, kind, instance))
                .toList();
    }

    private RaftError askForFile() {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(1)
                .setFilename("file")
                .setOffset(0)
                .setCount(1)
                .build();
        ErrorResponse response =
                (ErrorResponse) nodes.transport.getFile(donor, request, TIMEOUT).join();
        return RaftError.forNumber(response.getErrorCode());
    }

    @Test
    void when_aNodeIsNoMember_then_itGetsNothing() {
        assertEquals(List.of(), granted("removed"));
        assertEquals(RaftError.EPERM, askForFile());
    }

    @Test
    void when_aMemberHasNamedItself_then_onlyItsConnectionGetsData() {
        assertEquals(3, granted("member").size());
        try (TestMembers nameless = new TestMembers()) {
            assertEquals(
                    List.of(),
                    DATA.stream().filter(kind -> gets(nameless, kind, "")).toList());
        }
    }

    @Test
    void when_aMemberIsRemovedDuringItsCopy_then_theCopyEnds() {
        assertEquals(3, granted("member").size());
        assertEquals(RaftError.EAGAIN, askForFile(), "it has reached a node whose Raft does not run");

        members.clear();
        assertEquals(
                List.of(), DATA.stream().filter(kind -> gets(nodes, kind, "")).toList());
        assertEquals(RaftError.EPERM, askForFile());
    }
}
