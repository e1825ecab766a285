package io.trivet.server.http.etcd.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Compare;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.server.Allocations;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.PartLimit;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufPartsTest {
    private static final PartLimit LIMIT = new PartLimit(30, 100);

    private static long count(ByteString encoded) {
        return ProtobufParts.count(encoded, TxnRequest.getDescriptor(), LIMIT);
    }

    private static GrpcStatus refusal(ByteString encoded) {
        return EtcdErrors.status(assertThrows(RuntimeException.class, () -> count(encoded)), true);
    }

    private static TxnRequest comparisons(int count) {
        return TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(count, Compare.getDefaultInstance()))
                .build();
    }

    private static TxnRequest around(TxnRequest nested, int count) {
        RequestOp operation = RequestOp.newBuilder().setRequestTxn(nested).build();
        return TxnRequest.newBuilder()
                .addAllFailure(Collections.nCopies(count, operation))
                .build();
    }

    @Test
    void when_transactionsAreNested_then_theElementsOfAllListsAreParts() {
        assertEquals(100, count(around(comparisons(24), 4).toByteString()));
        assertEquals(EtcdErrors.TOO_LARGE, refusal(around(comparisons(25), 4).toByteString()));
    }

    @Test
    void when_aListIsTooLong_then_itsRefusalCostsLittle() {
        ByteString encoded = comparisons(1_000_000).toByteString();
        long bytes = Allocations.of(() -> assertEquals(EtcdErrors.TOO_MANY_OPERATIONS, refusal(encoded)));
        assertTrue(bytes < encoded.size() / 10, bytes + " bytes");
    }

    @Test
    void when_theNestingIsAsDeepAsTheParserAllows_then_itIsCounted() {
        TxnRequest deepest = TxnRequest.getDefaultInstance();
        for (int i = 0; i < ProtobufParts.MAX_DEPTH / 2; i++) {
            deepest = around(deepest, 1);
        }
        assertEquals(50, count(deepest.toByteString()));
        assertEquals(deepest, GrpcMessages.decode(deepest.toByteString(), deepest, true));

        ByteString deeper = around(deepest, 1).toByteString();
        assertEquals(Code.INTERNAL, refusal(deeper).code());
        assertThrows(StatusException.class, () -> GrpcMessages.decode(deeper, TxnRequest.getDefaultInstance(), true));
    }

    /** A length beyond the end, a negative length, a group without an end, and an unknown wire type. */
    @ParameterizedTest
    @ValueSource(strings = {"1205", "12ffffffff0f", "7b", "0f"})
    void when_bytesAreNoMessage_then_theStatusSaysSo(String hex) {
        assertEquals(
                Code.INTERNAL,
                refusal(ByteString.copyFrom(HexFormat.of().parseHex(hex))).code());
    }
}
