package io.trivet.client.http.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTest {
    private static String header(String name, String node, String method, int bodyBytes) {
        Request request = new Request(URI.create(node), method, "/a", Map.of(), new byte[bodyBytes], false);
        List<String> values = ISO_8859_1
                .decode(request.head())
                .toString()
                .lines()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .toList();
        return String.join(",", values);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        https://kv.example:443,      kv.example
        http://kv.example:80/base,   kv.example
        https://kv.example,          kv.example
        https://kv.example:80,       kv.example:80
        http://kv.example:443,       kv.example:443
        http://with_underscore:8001, with_underscore:8001
        https://[::1]:443,           [::1]
        http://[::1],                [::1]
        http://[fe80::1%eth0]:8001,  [fe80::1]:8001
        """)
    void when_aNodeIsNamed_then_hostHasNeitherADefaultPortNorAZone(String node, String host) {
        assertEquals(host, header("Host", node, "GET", 0));
    }

    @ParameterizedTest
    @CsvSource({"GET, 0, ''", "DELETE, 0, ''", "PUT, 0, 0", "POST, 0, 0", "PUT, 3, 3", "DELETE, 3, 3"})
    void when_aBodyIsSentOrExpected_then_itsLengthIsGiven(String method, int bodyBytes, String length) {
        assertEquals(length, header("Content-Length", "http://a", method, bodyBytes));
    }
}
