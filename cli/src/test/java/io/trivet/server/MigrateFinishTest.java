package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.AlarmMember;
import io.trivet.etcd.AlarmResponse;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseStatus;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.Member;
import io.trivet.etcd.MemberListResponse;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.RangeResponse;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code trivet migrate --finish} must notice before it opens the cluster, and what it says afterwards. */
@Tag("release:etcd")
class MigrateFinishTest {
    private Move move;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        move = new Move(folder);
        Move.call(move.etcd, "lease/grant", "{'ID':7,'TTL':600}");
        Move.call(move.etcd, "kv/put", "{'key':'bG9jaw==','lease':7}");
    }

    @AfterEach
    void stop() {
        move.close();
    }

    /** Runs an action before the next such step reaches the cluster. */
    private void before(Predicate<MigrationRequest> wanted, Runnable action) {
        AtomicBoolean isDue = new AtomicBoolean(true);
        move.toNode.onRequest("Step", MigrationRequest.getDefaultInstance(), step -> {
            if (wanted.test(step) && isDue.getAndSet(false)) {
                action.run();
            }
            return step;
        });
    }

    private void raise(AlarmType alarm) {
        move.toEtcd.onResponse(
                "Alarm",
                AlarmResponse.getDefaultInstance(),
                alarms -> alarms.toBuilder()
                        .addAlarms(AlarmMember.newBuilder().setMemberID(0xbad).setAlarm(alarm))
                        .build());
    }

    @Test
    void when_etcdIsCorrupt_then_nothingIsCopied() throws Exception {
        raise(AlarmType.CORRUPT);
        move.finish().exits(9, "CORRUPT alarm for its member bad");
        move.start().exits(9, "CORRUPT alarm");
        assertTrue(move.isOpen());
        raise(AlarmType.NOSPACE);
        move.finishEqual();
    }

    @Test
    void when_theAlarmComesDuringTheMove_then_noCommandSucceeds() throws Exception {
        before(MigrationRequest::hasLeases, () -> raise(AlarmType.CORRUPT));
        move.finish().exits(9, "CORRUPT alarm");
        assertFalse(move.isOpen());

        raise(AlarmType.NONE);
        Move.Run following = move.follow();
        raise(AlarmType.CORRUPT);
        following.exits(9, "CORRUPT alarm");

        raise(AlarmType.NONE);
        before(MigrationRequest::hasFinish, () -> raise(AlarmType.CORRUPT));
        move.finish().exits(9, "the migration is finished, but etcd has a CORRUPT alarm");
    }

    @ParameterizedTest
    @ValueSource(strings = {"k0", "k3", "lock"})
    void when_theCopyLacksARecord_then_theComparisonFindsIt(String key) throws Exception {
        move.toNode.onRequest(
                "Step",
                MigrationRequest.getDefaultInstance(),
                step -> step.hasCopy()
                        ? step.toBuilder()
                                .setCopy(step.getCopy().toBuilder()
                                        .clearRecords()
                                        .addAllRecords(step.getCopy().getRecordsList().stream()
                                                .filter(record -> !record.getKey()
                                                        .toStringUtf8()
                                                        .equals(key))
                                                .toList()))
                                .build()
                        : step);
        move.put("k1", "later"); // the last revisions are followed, not copied
        move.put("k1", "last");
        move.finish().exits(9, "the key '" + key + "' differs");
        assertFalse(move.isOpen());
    }

    private void advertise(String url) {
        move.toEtcd.onResponse(
                "MemberList",
                MemberListResponse.getDefaultInstance(),
                list -> list.toBuilder()
                        .addMembers(Member.newBuilder().setID(0xb).addClientURLs(url))
                        .build());
    }

    private GrpcRelay secondMember(Consumer<RangeResponse.Builder> fault) throws IOException {
        GrpcRelay second = new GrpcRelay(move.etcd);
        second.onResponse("Range", RangeResponse.getDefaultInstance(), response -> {
            RangeResponse.Builder changed = response.toBuilder();
            changed.getHeaderBuilder().setMemberId(0xb);
            fault.accept(changed);
            return changed.build();
        });
        advertise(second.url());
        return second;
    }

    @Test
    void when_anotherMemberDiffers_then_theClusterStaysClosed() throws Exception {
        GrpcRelay otherValue = secondMember(page -> page.getKvsBuilderList().stream()
                .filter(record -> record.getKey().toStringUtf8().equals("k3"))
                .forEach(record -> record.setValue(ByteString.copyFromUtf8("other"))));
        try (otherValue) {
            move.finish().exits(9, " and b differ in the key 'k3'");
        }
        GrpcRelay oneWriteMore = secondMember(
                page -> page.getHeaderBuilder().setRevision(page.getHeader().getRevision() + 1));
        try (oneWriteMore) {
            move.finish().exits(9, " and b differ in their revision");
        }
        assertFalse(move.isOpen());
        GrpcRelay intact = secondMember(page -> {});
        try (intact) {
            assertTrue(move.finishEqual().contains("on two members"));
        }
    }

    @Test
    void when_noOtherMemberResponds_then_itSaysSo() throws Exception {
        advertise("http://127.0.0.1:" + FreePorts.some(1).get(0));
        assertTrue(move.finishEqual().contains("no second member of etcd responds"));
    }

    @Test
    void when_aMemberIsOnlyAdvertised_then_itGetsNoPassword() throws Exception {
        AtomicInteger logins = new AtomicInteger();
        try (GrpcRelay second = secondMember(page -> {})) {
            second.onRequest("Authenticate", AuthenticateRequest.getDefaultInstance(), login -> {
                logins.incrementAndGet();
                return login;
            });
            Move.Run following = move.start("--from-user=root:r");
            following.awaitOutput("all records are copied");
            assertEquals(0, logins.get());
            following.awaitOutput("name all members with --from");
            move.finish("--from-user=root:r", "--from=" + second.url()).exits(0, "on two members");
        }
    }

    private void requireNoticed(String words, String path, String body) throws Exception {
        before(MigrationRequest::hasBegin, () -> Move.call(move.etcd, path, body));
        move.finish().exits(9, "programs still write to etcd: " + words);
        assertFalse(move.isOpen());
    }

    @Test
    void when_aClientDeletesAKeyWithALiveLease_then_itRefuses() throws Exception {
        requireNoticed("the key 'lock'", "kv/deleterange", "{'key':'bG9jaw=='}");
    }

    @Test
    void when_aClientRevokesALease_then_itRefuses() throws Exception {
        requireNoticed("the key 'lock'", "lease/revoke", "{'ID':7}");
    }

    @Test
    void when_aClientGrantsALease_then_itRefuses() throws Exception {
        requireNoticed("the lease 8 was granted", "lease/grant", "{'ID':8,'TTL':600}");
    }

    @Test
    void when_aClientRenewsALease_then_itRefuses() throws Exception {
        AtomicBoolean isRenewed = new AtomicBoolean();
        move.toEtcd.onResponse(
                "LeaseTimeToLive",
                LeaseTimeToLiveResponse.getDefaultInstance(),
                lease -> isRenewed.get() ? lease : lease.toBuilder().setTTL(400).build());
        before(MigrationRequest::hasBegin, () -> isRenewed.set(true));
        move.finish().exits(9, "programs still write to etcd: the lease 7 was renewed");
    }

    /** The remaining TTL then never rises, and the copy has been unchanged for long: a renewal creates no revision. */
    @Test
    void when_aClientKeepsRenewingALease_then_itRefuses() throws Exception {
        move.follow();
        move.toEtcd.onResponse(
                "LeaseTimeToLive",
                LeaseTimeToLiveResponse.getDefaultInstance(),
                lease -> lease.toBuilder().setTTL(lease.getGrantedTTL() - 1).build());
        move.toNode.onResponse(
                "Status",
                MigrationStatus.getDefaultInstance(),
                status -> status.toBuilder().setUnchangedMillis(60_000).build());
        move.finish().exits(9, "programs still write to etcd: the lease 7 was renewed");
    }

    @Test
    void when_aLeaseExpiresMeanwhile_then_thatIsNoWrite() throws Exception {
        Move.call(move.etcd, "lease/grant", "{'ID':8,'TTL':3}");
        Move.call(move.etcd, "kv/put", "{'key':'c2hvcnQ=','lease':8}");
        before(
                MigrationRequest::hasBegin,
                () -> Poll.until(
                        () -> move.etcd.send("GET", "/v1/kv/short", null).statusCode() == 404));
        move.finishEqual();
    }

    /** The first command does that when it follows the expiry of a lease. */
    @Test
    void when_theCopyMovesOnBeforeTheLastStep_then_recordsAreComparedOnce() throws Exception {
        AtomicInteger races = new AtomicInteger(3);
        move.toNode.onRequest("Step", MigrationRequest.getDefaultInstance(), step -> {
            MigrationRequest.Builder late = step.toBuilder();
            if (step.hasFinish() && races.getAndDecrement() > 0) {
                late.getFinishBuilder().setRevision(1);
            }
            return late.build();
        });
        String output = move.finishEqual();
        assertEquals(1, output.lines().filter(line -> line.contains("equal")).count(), output);
    }

    @Test
    void when_aLeaseCannotCome_then_itIsNamed() throws Exception {
        move.toEtcd.onResponse(
                "LeaseLeases",
                LeaseLeasesResponse.getDefaultInstance(),
                list -> list.toBuilder()
                        .addLeases(LeaseStatus.newBuilder().setID(-5))
                        .build());
        assertTrue(move.finishEqual().contains("leases with a negative id, such as -5"));
    }

    @Test
    void when_itIsRepeated_then_itSaysThatItIsFinished() throws Exception {
        move.finishEqual();
        move.node.send("PUT", "/v1/kv/own", "x");
        move.finish().exits(0, "finished already");
        move.start().exits(0, "finished already");

        Move.call(move.etcd, "lease/revoke", "{'ID':7}");
        move.finish().exits(0, "etcd has deleted records since");

        move.put("k2", "late");
        String output = move.finish().exits(9, "the key 'k2'");
        assertFalse(output.contains("must have none"), output);

        move.toEtcd.close();
        move.finish().exits(0, "finished already");
    }

    @Test
    void when_aClientHasDeletedSince_then_aRepeatNamesTheKey() throws Exception {
        move.finishEqual();
        move.etcd.send("DELETE", "/v1/kv/k2", null);
        move.finish().exits(9, "the key 'k2' is deleted");
    }

    @Test
    void when_aTrialWasDeleted_then_theEmptyClusterIsNotCalledFinished() throws Exception {
        move.finishEqual();
        Move.call(move.node, "kv/deleterange", "{'key':'AA==','range_end':'AA=='}");
        move.finish().exits(9, "above etcd's");
    }

    @Test
    void when_itIsRepeatedAfterAuthenticationCameAlong_then_etcdsUserServes() throws Exception {
        Move.call(move.etcd, "auth/user/add", "{'name':'root','password':'r'}");
        Move.call(move.etcd, "auth/user/grant", "{'user':'root','role':'root'}");
        Move.call(move.etcd, "auth/enable", "{}");
        move.finish("--from-user=root:r", "--allow-open").exits(0, "finished: ");
        move.finish("--from-user=root:r").exits(0, "finished already");
    }
}
