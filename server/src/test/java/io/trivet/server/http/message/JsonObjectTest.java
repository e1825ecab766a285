package io.trivet.server.http.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonObjectTest {
    private static final String EXPECTED = "; expected {\"key\":\"…\",\"value\":\"…\"}";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
    void when_bodyIsInAnyUnicodeEncoding_then_itIsReadWithAndWithoutMark(String encoding) {
        String text = "{\"value\":\"grüße 🙂\",\"key\":\"✓\"}\r\n";
        for (String mark : new String[] {"", "\uFEFF"}) {
            JsonObject fields = parse((mark + text).getBytes(Charset.forName(encoding)));
            assertEquals("✓", fields.text("key"));
            assertEquals("grüße 🙂", fields.text("value"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            delimiter = '|',
            value = {
                "~~|the body must be one JSON object",
                "null|the body must be one JSON object",
                "[{\"key\":\"a\",\"value\":\"b\"}]|the body must be one JSON object",
                "{\"key\":\"a\",\"value\":\"b\"}{\"key\":\"c\",\"value\":\"d\"}|the body must be one JSON object",
                "{\"key\":\"a\",\"value\":\"b\"} x|Unrecognized token 'x'",
                "key=a&value=b|line 1, column 1: Unrecognized token",
                "{'key':'a','value':'b'}|line 1, column 2: Unexpected character ('''",
                "{\"key\":\"a\",\"value\":\"b\",}|line 1, column 24: Unexpected character ('}'",
                "{\"key\":\"a\",\"value\":\"b|Unexpected end-of-input",
                "{\"key\":\"a\",\"key\":\"b\",\"value\":\"c\"}|Duplicate field 'key'",
                "{\"key\":\"a\",\"value\":1}|value must be text",
                "{\"key\":\"a\",\"value\":null}|value must be text",
                "{\"key\":\"a\",\"value\":{}}|value must be text",
                "{\"key\":\"a\"}|value is missing",
                "{\"key\":\"a\",\"val\":\"b\"}|val is not known here",
                "{\"key\":\"a\",\"value_base64\":\"YQ==\"}|value_base64 is not known here",
                "{\"key\":\"a\",\"value\":\"\\udc00\"}|value holds half of a surrogate pair",
            })
    void when_bodyIsSomethingElse_then_itIsToldWhatIsWrong(String body, String why) {
        assertRefused(why, body);
    }

    @Test
    void when_bodyHasSeveralLines_then_theLineIsNamed() {
        assertRefused("line 3, column 11: ", "{\r\n  \"key\": \"a\",\r\n  \"value\" \"b\"\r\n}");
    }

    @Test
    void when_aValueHasLostItsQuotes_then_itIsNotRepeated() {
        String detail = refusal("{\"key\":\"a\",\"value\":hunter2}".getBytes(StandardCharsets.UTF_8));
        assertFalse(detail.contains("hun"), detail);
    }

    @Test
    void when_anObjectIsNotClosed_then_neitherItsTextNorAFeatureIsNamed() {
        String detail = refusal("{\"key\":\"a\",\"value\":\"hunter2\"".getBytes(StandardCharsets.UTF_8));
        assertTrue(detail.contains("expected close marker"), detail);
        assertFalse(detail.contains("hun") || detail.contains("Feature"), detail);
    }

    /** Latin-1, overlong forms, surrogates, a code point that is too high, and a character that is cut short. */
    @ParameterizedTest
    @ValueSource(strings = {"fc", "e9", "c080", "e080af", "f08080af", "eda080", "eda0bdedb882", "f4908080", "e282"})
    void when_bytesAreNotUtf8_then_theyAreRefused(String hex) {
        String bytes = new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
        String body = "{\"key\":\"a\",\"value\":\"" + bytes + "xyz\"}";
        assertRefused("Invalid UTF-8", body.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void when_utf16HasHalfASurrogatePair_then_itIsRefused() {
        String body = "\uFEFF{\"key\":\"a\",\"value\":\"\uD800xy\"}";
        ByteBuffer bytes = ByteBuffer.allocate(2 * body.length());
        bytes.asCharBuffer().put(body);
        assertRefused("not valid Unicode", bytes.array());
    }

    /** Jackson would keep the name after the request. */
    @Test
    void when_aNameIsLongerThanAnyField_then_itIsNotRead() {
        assertRefused("Name length", "{\"" + "x".repeat(101) + "\":\"\"}");
    }

    @Test
    void when_bodyIsLong_then_theMessageIsNot() {
        String text = "x🙂".repeat(5_000);
        assertRefused("character escape", "{\"key\":\"a\",\"value\":\"" + text + "\\x\"}");
        assertRefused("🙂x🙂", "{\"🙂" + "x🙂".repeat(15) + "\":\"\"}");
        assertRefused("Name length", "{\"" + text + "\":\"\"}");
        assertRefused("Number value length", "{\"key\":" + "1".repeat(100_000) + "}");
        assertRefused("nesting depth", "{\"key\":" + "[".repeat(100_000));
        assertRefused("Token count", "{\"key\":[" + "{},".repeat(100_000) + "{}]}");
    }

    private static void assertRefused(String why, String body) {
        assertRefused(why, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertRefused(String why, byte[] body) {
        String detail = refusal(body);
        assertTrue(detail.contains(why), detail);
        assertTrue(detail.endsWith(EXPECTED), detail);
        assertFalse(detail.length() > 300, detail);
    }

    private static String refusal(byte[] body) {
        return assertThrows(ProblemException.class, () -> parse(body).requiredText("value"))
                .problem()
                .detail();
    }

    private static JsonObject parse(byte[] body) {
        return JsonObject.parseTexts(body, "key", "value");
    }
}
