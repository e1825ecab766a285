package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The exact bytes of answers that show records, for keys and values that are hard to write as JSON. Clients may depend on them, so
 * {@code records.txt} changes only with the contract: {@code -Dtrivet.rewrite=true} writes it anew.
 */
class RecordTextTest {
    private static final Path EXPECTED = Path.of("src/test/resources/records.txt");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What differs with each run. */
    private static final Pattern VARYING = Pattern.compile("(\"(?:modified|ttl|lease|id)\":)\"[^\"]*\"");

    private static final int LONGEST_LINE = 10_000;
    private static final String CONTROLS =
            "\0\1\2\3\4\5\6\7\b\t\n\13\f\r\16\17\20\21\22\23\24\25\26\27\30\31\32\33\34\35\36\37\177";

    private static final List<String> READS = List.of(
            "/v1/kv?prefix=",
            "/v1/kv?prefix=text",
            "/v1/kv?prefix=binary&reverse=true",
            "/v1/kv?prefix=&keys_only=true&limit=3",
            "/v1/kv?prefix=&delimiter=/",
            "/v1/kv?prefix=none&delimiter=/",
            "/v1/kv?prefix=&count_only=true",
            "/v1/watch?from=oldest&until=now",
            "/v1/watch?from=oldest&until=now&previous=true&prefix=text&prefix=binary",
            "/v1/watch?from=oldest&until=now&previous=true&keys_only=true&prefix=text&prefix=binary",
            "/v1/watch?initial=true&until=now&prefix=binary",
            "/get?key=text/controls",
            "/get?key=text/empty",
            "/get?key=text/quotes",
            "/get?key=text/wide");

    private final StringBuilder found = new StringBuilder();

    @Test
    @Tag("gate")
    void when_recordsAreHardToWrite_then_answersStayAsTheyAre(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder)) {
            ask(node, "POST", "/v1/txn", puts(lease(node)));
            ask(node, "POST", "/v1/txn", """
                    {"then":[{"op":"put","key":"text/quotes","value":"anew","previous":true},
                     {"op":"delete","prefix":"binary/o","previous":true},{"op":"delete","key":"none","previous":true},
                     {"op":"get","key":"text/wide"},{"op":"get","key":"none"},
                     {"op":"list","limit":4},{"op":"list","prefix":"text","keys_only":true,"reverse":true}]}""");
            for (String path : READS) {
                ask(node, "GET", path, null);
                ask(node, "GET", path, null, "Accept", "application/x-ndjson");
            }
        }
        if (Boolean.getBoolean("trivet.rewrite")) {
            Files.writeString(EXPECTED, found);
        }
        assertEquals(Files.readString(EXPECTED), found.toString());
    }

    private static String lease(TestNode node) throws Exception {
        HttpResponse<String> lease = node.send("POST", "/v1/leases", "{\"ttl\":\"10h\"}");
        return JSON.readTree(lease.body()).path("id").asText();
    }

    private static String puts(String lease) throws Exception {
        ObjectNode transaction = JSON.createObjectNode();
        ArrayNode puts = transaction.putArray("then");
        put(puts, "text/quotes", "say \"hi\" \\ / </script> 'x'");
        put(puts, "text/controls", CONTROLS);
        put(
                puts,
                "text/wide",
                "gr\u00fc\u00dfe \u20ac \uD83D\uDE00 \u0080 \u2028 \u2029 \uFEFF \uFFFD \uFFFF \uDBFF\uDFFF");
        put(puts, "text/empty", "");
        put(puts, CONTROLS + "\"\\", "the key is odd");
        put(puts, "\uD83D\uDE00/\u20ac", "x");
        put(puts, "text/type", "x").put("content_type", "text/plain; charset=\"utf-8\"; a=\\\u00e9");
        put(puts, "text/untyped", "x").put("content_type", "");
        put(puts, "text/ttl", "x").put("ttl", "10h");
        put(puts, "text/lease", "x").put("lease", lease);
        put(puts, "long/text", "a\"\n\u20ac\uD83D\uDE00".repeat(20_000));
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        put(puts, "binary/all", all);
        put(puts, "long/binary", longBytes());
        put(puts, "binary/lone surrogate", bytes("61eda080"));
        put(puts, "binary/overlong", bytes("c080"));
        put(puts, "binary/too high", bytes("f4908080"));
        put(puts, "binary/cut off", bytes("61e282"));
        put(puts, "binary/one", bytes("ff"));
        put(puts, "binary/two", bytes("ffff"));
        ObjectNode key = put(puts, "", "x");
        key.remove("key");
        key.put("key_base64", Base64.getEncoder().encodeToString(bytes("ff2f61")));
        return JSON.writeValueAsString(transaction);
    }

    private static byte[] longBytes() {
        byte[] bytes = new byte[100_000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 31);
        }
        return bytes;
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    private static ObjectNode put(ArrayNode puts, String key, String value) {
        return puts.addObject().put("op", "put").put("key", key).put("value", value);
    }

    private static ObjectNode put(ArrayNode puts, String key, byte[] value) {
        return puts.addObject()
                .put("op", "put")
                .put("key", key)
                .put("value_base64", Base64.getEncoder().encodeToString(value));
    }

    private void ask(TestNode node, String method, String path, String body, String... headers) throws Exception {
        String answer = node.send(method, path, body, headers).body();
        found.append(method)
                .append(' ')
                .append(path)
                .append(' ')
                .append(String.join(": ", headers))
                .append('\n');
        for (String line : VARYING.matcher(answer)
                .replaceAll("$1\"*\"")
                .replaceAll("(?m)^(id: \\d+)@\\w+$", "$1")
                .split("\n", -1)) {
            found.append(line.length() > LONGEST_LINE ? digest(line) : line).append('\n');
        }
    }

    private static String digest(String line) throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(line.getBytes(StandardCharsets.UTF_8));
        return line.length() + " characters, " + HexFormat.of().formatHex(digest);
    }
}
