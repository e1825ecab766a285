package io.trivet.server.raft.repair;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.raft.peer.FetchWindow;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.ByteReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks the other members for what a repair needs; see {@link Donor}. Used by one thread, which it blocks. */
final class Donors {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Scheduler scheduler;
    private final PeerTransport transport;
    private final Address self;
    private final Question<DonorReport> report;
    private final Set<Address> known = new LinkedHashSet<>();

    /** Begins with the members of the configuration and of the last run, and learns of others from them. */
    Donors(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory directory,
            PeerTransport transport,
            KnownMembers members) {
        this.scheduler = scheduler;
        this.transport = transport;
        this.self = config.self().raft();
        this.report = new Question<>(
                Kind.REPORT_FOR_REPAIR,
                directory.identity().instance().getBytes(StandardCharsets.UTF_8),
                DonorReport::decode);
        known.addAll(members.all());
    }

    /** The reports of the members that respond. */
    Map<Address, DonorReport> survey() {
        Map<Address, DonorReport> reports = askAll(known, report);
        reports.values().stream()
                .flatMap(each -> each.voters().stream())
                .filter(voter -> !voter.equals(self))
                .forEach(known::add);
        return reports;
    }

    /** The status of each of these members that responds. */
    List<MemberStatus> statuses(List<Address> members) {
        return List.copyOf(askAll(members, Question.STATUS).values());
    }

    private <T> Map<Address, T> askAll(Collection<Address> members, Question<T> question) {
        Deadline deadline = Deadline.after(REPORT_TIMEOUT, scheduler);
        return Responses.ofAll(members, deadline, (member, by) -> transport.ask(member, question, by))
                .join()
                .received();
    }

    /** A member's log, for a copy that ends at an index. */
    DonorLog log(Address of, long lastIndex) {
        return new DonorLog(new FetchWindow(scheduler, TIMEOUT), lastIndex, (from, timeout) -> {
            byte[] index = ByteBuffer.allocate(Long.BYTES).putLong(from).array();
            return transport.ask(
                    of, new Question<>(Kind.READ_LOG, index, Donors::records), Deadline.after(timeout, scheduler));
        });
    }

    private static List<byte[]> records(byte[] body) {
        return new ByteReader(body, "a member's records").list(Integer.BYTES, ByteReader::bytes);
    }

    /** The URI of a member's snapshot; empty when it has none, or does not respond. */
    String offerSnapshot(Address of) {
        Question<String> offer = new Question<>(Kind.OFFER_SNAPSHOT, body -> new String(body, StandardCharsets.UTF_8));
        return transport
                .ask(of, offer, Deadline.after(TIMEOUT, scheduler))
                .exceptionally(failure -> "")
                .join();
    }
}
