package io.trivet.server.raft.repair;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.statemachine.command.ByteReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the other members for what a repair needs; see {@link Donor}. Used by one thread, which it blocks. */
final class Donors {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Scheduler scheduler;
    private final PeerTransport transport;
    private final Address self;
    private final byte[] instance;
    private final Set<Address> known = new LinkedHashSet<>();

    /** Begins with the members of the configuration and of the last run, and learns of others from them. */
    Donors(Scheduler scheduler, NodeConfig config, DataFolder folder, PeerTransport transport) throws IOException {
        this.scheduler = scheduler;
        this.transport = transport;
        this.self = config.self().raft();
        this.instance = folder.identity().instance().getBytes(StandardCharsets.UTF_8);
        known.addAll(KnownMembers.of(config, folder).all());
    }

    /** The reports of those that respond. */
    Map<Address, DonorReport> survey() {
        Map<Address, CompletableFuture<@Nullable DonorReport>> asked = new LinkedHashMap<>();
        for (Address member : known) {
            asked.put(
                    member,
                    ask(member, Kind.REPORT_FOR_REPAIR, instance, REPORT_TIMEOUT)
                            .<@Nullable DonorReport>thenApply(DonorReport::decode)
                            .exceptionally(failure -> null));
        }
        Map<Address, DonorReport> reports = new LinkedHashMap<>();
        asked.forEach((member, response) -> {
            DonorReport report = response.join();
            if (report != null) {
                reports.put(member, report);
                report.voters().stream().filter(voter -> !voter.equals(self)).forEach(known::add);
            }
        });
        return reports;
    }

    /** Asks these members for their status. */
    List<MemberStatus> statuses(List<Address> members) {
        Deadline deadline = Deadline.after(REPORT_TIMEOUT, scheduler);
        List<CompletableFuture<MemberStatus>> asked = members.stream()
                .map(member -> transport.status(member, deadline))
                .toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    /** As {@link RecordSource#read(long, int)}; empty when the member does not respond. */
    List<byte[]> readLog(Address of, long from) {
        return ask(
                        of,
                        Kind.READ_LOG,
                        ByteBuffer.allocate(Long.BYTES).putLong(from).array(),
                        TIMEOUT)
                .thenApply(body -> new ByteReader(ByteBuffer.wrap(body), "a member's records")
                        .list(Integer.BYTES, ByteReader::bytes))
                .exceptionally(failure -> List.of())
                .join();
    }

    /** The URI of a member's snapshot; empty when it has none, or does not respond. */
    String offerSnapshot(Address of) {
        return ask(of, Kind.OFFER_SNAPSHOT, new byte[0], TIMEOUT)
                .thenApply(body -> new String(body, StandardCharsets.UTF_8))
                .exceptionally(failure -> "")
                .join();
    }

    private CompletableFuture<byte[]> ask(Address member, Kind kind, byte[] body, Duration timeout) {
        return transport
                .ask(member, kind, body, Deadline.after(timeout, scheduler))
                .thenApply(response -> {
                    if (response.result() != PeerResponse.Result.OK) {
                        throw FailureException.unknown(response.message());
                    }
                    return response.body();
                });
    }
}
