package io.trivet.server.http.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.MoveLeaderRequest;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.server.Allocations;
import io.trivet.server.http.message.PartLimit;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayJsonTest {
    private static final PartLimit LIMIT = new PartLimit(30, 100);
    private static final TxnRequest TXN = TxnRequest.getDefaultInstance();

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static <M extends Message> M read(String text, M prototype) {
        return GatewayJson.message(json(text), prototype, LIMIT);
    }

    private static long count(byte[] body) {
        return GatewayJson.count(body, TxnRequest.getDescriptor(), LIMIT);
    }

    private static void assertRefused(String why, Runnable reading) {
        String text = EtcdErrors.status(assertThrows(RuntimeException.class, reading::run), true)
                .text();
        assertTrue(text.contains(why), text);
    }

    @Test
    void when_transactionsAreNested_then_theElementsOfAllListsAreParts() {
        assertEquals(0, count(json("")));
        assertEquals(4, count(json("{'compare':[{}],'failure':[{'requestTxn':{'success':[{},{'requestPut':{}}]}}]}")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'success':[            | {},                                          | too many operations
            {'success':[            | {'request_txn':{'compare':[{},{},{},{},{}]}}, | request is too large
            {'success':[            | 0,                                           | success[0] must be an object
            {'other':[              | {},                                          | other is not a field
            {'php-etcd-client':[    | {},                                          | php-etcd-client is not a field
            {'compare':[{'key':[    | {},                                          | compare[0].key must be a string
            {'compare':[{'lease':   | [                                            | compare[0].lease must be a single value
            {                       | 'success':[{'request_txn':{                  | nested too deeply
            {}                      | {}                                           | more than one message
            """)
    void when_aBodyRepeatsItself_then_itsRefusalCostsLittle(String start, String repeated, String why) {
        byte[] body = json(start + repeated.repeat(2_000_000 / repeated.length()));
        long bytes = Allocations.of(() -> assertRefused(why, () -> count(body)));
        assertTrue(bytes < body.length / 10, bytes + " bytes");
    }

    @Test
    void when_aValueIsLong_then_onlyTheJsonParserHoldsItsText() {
        byte[] body = json("{'value':'" + "A".repeat(2_000_000) + "'}");
        long bytes = Allocations.of(() -> GatewayJson.message(body, PutRequest.getDefaultInstance(), LIMIT));
        assertTrue(bytes < 4L * body.length, bytes + " bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 3_071, 3_072, 3_073, 3_074, 6_144, 200_000})
    void when_base64IsInAnyDialect_then_itIsDecoded(int length) {
        byte[] value = new byte[length];
        new Random(length).nextBytes(value);
        for (Base64.Encoder encoder :
                List.of(Base64.getEncoder(), Base64.getUrlEncoder().withoutPadding(), Base64.getMimeEncoder())) {
            String text =
                    encoder.encodeToString(value).replace("\r\n", "\\r\\n").replace("/", "\\/");
            PutRequest put = read("{'value':'" + text + "'}", PutRequest.getDefaultInstance());
            assertEquals(ByteString.copyFrom(value), put.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/my-apps", "YQ==YQ==", "YW j", "YWJ\u0141", "YWJjZ"})
    void when_aTextIsNotBase64_then_itIsRefused(String text) {
        assertRefused("base64", () -> read("{'key':'" + text + "'}", PutRequest.getDefaultInstance()));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            7.0,                    7,                   7
            '7e2',                  700,                 700
            0e999999999,            0,                   0
            -1,                     -1,
            9223372036854775807,    9223372036854775807, 9223372036854775807
            '18446744073709551615', ,                    -1
            18446744073709551616,   ,
            1.5,                    ,
            1e999999999,            ,
            '1e-999999999',         ,
            '',                     ,
            true,                   ,
            """)
    void when_aNumberIsWholeAndFits_then_itIsRead(String text, @Nullable String signed, @Nullable String unsigned) {
        RangeRequest range = RangeRequest.getDefaultInstance();
        MoveLeaderRequest move = MoveLeaderRequest.getDefaultInstance();
        assertEquals(signed, number("{'limit':" + text + "}", range, "limit"));
        assertEquals(unsigned, number("{'targetID':" + text + "}", move, "targetID"));
    }

    private static @Nullable String number(String text, Message prototype, String field) {
        try {
            return read(text, prototype)
                    .getField(prototype.getDescriptorForType().findFieldByName(field))
                    .toString();
        } catch (StatusException e) {
            assertTrue(e.status().text().contains(field + " must be a whole number"), e.status()::text);
            return null;
        }
    }

    @Test
    void when_anOperationIsOfTwoKinds_then_itIsRefused() {
        assertRefused(
                "success[0] may have only one of request_put, request_range",
                () -> read("{'success':[{'request_put':{},'request_range':{}}]}", TXN));
    }

    @Test
    void when_aBodyIsAnEmptyList_then_itIsAMessageWithoutFields() {
        assertEquals(LeaseLeasesRequest.getDefaultInstance(), read("[]", LeaseLeasesRequest.getDefaultInstance()));
    }

    @Test
    void when_aWatchHasThousandsOfFilters_then_itIsRefused() {
        byte[] body = json("{'create_request':{'filters':[" + "0,".repeat(2_000) + "0]}}");
        assertRefused("too large", () -> GatewayJson.messages(body, WatchRequest.getDefaultInstance()));
    }
}
