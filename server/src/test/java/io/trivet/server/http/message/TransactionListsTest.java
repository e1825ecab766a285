package io.trivet.server.http.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.Allocations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionListsTest {
    private static final PartLimit LIMIT = new PartLimit(30, 100);

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static long parts(byte[] body) {
        return new TransactionLists(body, LIMIT).parts();
    }

    private static Problem refusal(byte[] body) {
        return assertThrows(ProblemException.class, () -> parts(body)).problem();
    }

    @Test
    void when_anItemComparesSeveralThings_then_eachIsAPart() {
        assertEquals(2, parts(json("{'then':[{'op':'put','key':'a','value':''}],'else':[{'op':'get','key':'a'}]}")));
        assertEquals(3, parts(json("{'compare':[{'exists':true,'version':{'gt':1,'lt':5},'key_base64':'YQ=='}]}")));
    }

    @Test
    void when_comparisonsRepeatALongKey_then_itsCopiesCount() {
        String start = "{'compare':[{'key':'" + "é".repeat(5 << 10) + "',";
        assertEquals(1, parts(json(start + "'version':1}]}")));
        assertEquals(2 + 40, parts(json(start + "'version':{'gt':1,'lt':5}}]}")));
        assertEquals(
                413,
                refusal(json(start + "'version':{'gt':1,'ge':1,'le':5,'lt':5}}]}"))
                        .status());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'then':[        | {}, | at most 30 comparisons or operations
            {'then':[        | 0,  | then[0] must be an object
            {'then':[{'op':[ | {}, | then[0] has too many fields or elements
            {'then':[{'op':  | [   | nesting depth
            {'then':{'a':[   | {}, | then must be a list of objects
            {'other':[       | {}, | other is not known here; known are compare, else, then
            [                | {}, | must be one JSON object
            {}               | {}  | must be one JSON object
            """)
    void when_aBodyRepeatsItself_then_itsRefusalCostsLittle(String start, String repeated, String why) {
        byte[] body = json(start + repeated.repeat(4_000_000 / repeated.length()));
        assertTrue(refusal(body).detail().contains(why), refusal(body)::detail);
        long bytes = Allocations.of(() -> refusal(body));
        assertTrue(bytes < body.length / 10, bytes + " bytes");
    }
}
