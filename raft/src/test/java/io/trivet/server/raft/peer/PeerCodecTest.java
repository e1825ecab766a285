package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Bytes;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Repair;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.transport.OldPeerException;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerCodecTest {

    @Test
    void when_requestIsEncoded_then_bytesAreTheAgreedOnes() throws IOException {
        PeerRequest request = new PeerRequest(PeerRequest.Kind.PROPOSE, "c1", 2000, new byte[] {9, 8});

        byte[] bytes = Bytes.concat(PeerCodec.encodeHead(request), request.body());

        assertEquals("01" + "000750524f504f5345" + "00026331" + "00000000000007d0" + "0908", hex(bytes));
        PeerRequest decoded = PeerCodec.decodeRequest(bytes);
        assertEquals(request.kind(), decoded.kind());
        assertEquals(request.group(), decoded.group());
        assertEquals(request.timeoutMillis(), decoded.timeoutMillis());
        assertArrayEquals(request.body(), decoded.body());
    }

    @Test
    void when_refusalIsEncoded_then_itsReasonComesBack() throws IOException {
        PeerResponse refused = PeerResponse.failed(MemberRefusal.UNKNOWN_MEMBER.because("there is no member n4"));
        PeerResponse decoded = PeerCodec.decodeResponse(PeerCodec.encode(refused));
        assertEquals(PeerResponse.Result.REFUSED, decoded.result());
        assertEquals("UNKNOWN_MEMBER", decoded.reason());
        assertEquals("there is no member n4", decoded.message());
    }

    @Test
    void when_introductionIsEncoded_then_itComesBack() throws IOException {
        Member member = new Member("n1", "abc", "h:1", "h:2");
        NodeIdentity identity = NodeIdentity.fresh("n1", "c").admitted(new Incarnation("f", List.of(member), null, 0));
        Introduction told = new Introduction(
                identity, new Membership(7, List.of(member, member), List.of("gone")), 3, true, 5, "n1", true, true);
        assertEquals(told, PeerCodec.decodeIntroduction(PeerCodec.encode(told)));
        Newcomer newcomer = new Newcomer(identity, 2, true);
        assertEquals(newcomer, PeerCodec.decodeNewcomer(PeerCodec.encode(newcomer)));
        assertEquals(member, PeerCodec.decodeMember(PeerCodec.encode(member)));
    }

    @Test
    void when_responseIsEncoded_then_bytesAreTheAgreedOnes() throws IOException {
        PeerResponse response = PeerResponse.failed(FailureException.noLeader("gone"));

        byte[] bytes = PeerCodec.encode(response);

        assertEquals("01" + "000b554e415641494c41424c45" + "00094e4f5f4c4541444552" + "0004676f6e65", hex(bytes));
        assertEquals(
                PeerResponse.Result.UNAVAILABLE, PeerCodec.decodeResponse(bytes).result());
        assertEquals("NO_LEADER", PeerCodec.decodeResponse(bytes).reason());
    }

    @Test
    void when_statusIsEncoded_then_itComesBackTheSame() throws IOException {
        MemberStatus status = new MemberStatus(
                Role.FOLLOWER,
                3,
                "node2",
                10,
                12,
                9,
                "0.1.0",
                3,
                2,
                "its disk is full",
                new LoadingProgress(5, 7),
                Map.of("node1", Duration.ofMillis(1234), "node2", Duration.ZERO),
                "its disk hangs",
                Duration.ofMillis(3),
                new Integrity(
                        new Integrity.Check(
                                7, true, false, new LoadingProgress(1, 2), "ab", true, Integrity.Verdict.EQUAL),
                        true,
                        new Repair(
                                new Corruption(Corruption.Kind.LOG, "a bit", Instant.ofEpochMilli(5)),
                                Instant.ofEpochMilli(9),
                                "did it",
                                "aside-1")),
                new Candidacy(90, List.of("node3", "node4"), "node1 has a slow disk", true),
                true,
                11,
                RootToken.ABSENT,
                new Room(-1, 2, 3));
        assertTrue(
                hex(PeerCodec.encode(status)).endsWith("ffffffffffffffff" + "0000000000000002" + "0000000000000003"));
        assertEquals(status, PeerCodec.decodeStatus(PeerCodec.encode(status)));
        assertEquals(MemberStatus.UNREACHABLE, PeerCodec.decodeStatus(PeerCodec.encode(MemberStatus.UNREACHABLE)));
    }

    @Test
    void when_aChangeGoesToTheLeader_then_itsBytesAreTheAgreedOnes() throws IOException {
        TokenVersion token = new TokenVersion("t", 7);
        byte[] bytes = PeerCodec.encode(AdminRequest.of(PeerRequest.Kind.TRANSFER, token, "n"));

        assertEquals("01" + "00085452414e53464552" + "01" + "000174" + "0000000000000007" + "6e", hex(bytes));
        assertEquals(token, PeerCodec.decodeAdminRequest(bytes).token());
        assertEquals("n", PeerCodec.decodeAdminRequest(bytes).memberId());
    }

    @Test
    void when_anIntroductionLacksItsLastFields_then_itIsOfAnOldRelease() throws IOException {
        Introduction told =
                new Introduction(NodeIdentity.fresh("n1", "c"), Membership.NONE, 1, false, 0, "", false, false);
        byte[] ofOldRelease = without(3, PeerCodec.encode(told));

        assertThrows(OldPeerException.class, () -> PeerCodec.decodeIntroduction(ofOldRelease));
    }

    private static byte[] without(int last, byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length - last);
    }

    @Test
    void when_bytesAreCutOrOfAnotherFormat_then_decodingFails() {
        byte[] bytes = PeerCodec.encodeHead(new PeerRequest(PeerRequest.Kind.STATUS, "c1", 1, new byte[0]));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThrows(IOException.class, () -> PeerCodec.decodeRequest(cut));
        }
        bytes[0] = 2;
        assertThrows(IOException.class, () -> PeerCodec.decodeRequest(bytes));
        bytes[0] = 1;
        bytes[3] = 'x';
        assertThrows(IOException.class, () -> PeerCodec.decodeRequest(bytes));
    }

    /** All releases know these names. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "NO_LEADER",
                "OVERLOADED",
                "BEHIND",
                "STARTING",
                "UPGRADE_ALL_MEMBERS",
                "MEMBER_UNREACHABLE",
                "TRANSFER_FAILED",
                "STOPPING"
            })
    void when_aMemberIsUnavailable_then_itsReasonKeepsItsName(String name) throws IOException {
        byte[] sent = PeerCodec.encode(new PeerResponse(PeerResponse.Result.UNAVAILABLE, name, "why", new byte[0]));
        FailureException failure = assertThrows(FailureException.class, PeerCodec.decodeResponse(sent)::orThrow);
        assertEquals(name.equals("BEHIND"), failure.failure() instanceof Failure.Late);
        assertEquals(hex(sent), hex(PeerCodec.encode(PeerResponse.failed(failure))));
    }

    @Test
    void when_failureHasNoNameOnTheWire_then_outcomeIsUnknown() {
        assertEquals(
                PeerResponse.Result.UNKNOWN,
                PeerResponse.failed(new IllegalStateException("x")).result());
        assertEquals(
                PeerResponse.Result.UNKNOWN,
                PeerResponse.failed(FailureException.unknown("x")).result());
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
