package io.trivet.client.http.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A {@code ~} stands for CRLF. */
class ResponseParserTest {
    private static byte[] bytes(String text) {
        return text.replace("~", "\r\n").replace("\\n", "\n").getBytes(ISO_8859_1);
    }

    private static ResponseParser parsed(byte[] bytes, int length) throws ProtocolException {
        ResponseParser parser = new ResponseParser(false);
        parser.parse(ByteBuffer.wrap(bytes, 0, length));
        return parser;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        HTTP/1.1 200 OK~Content-Length: 5~~hello                                  | 200 | hello | true
        HTTP/1.1 200~content-length:5 ~CONNECTION: Keep-Alive, Close~~hello       | 200 | hello | false
        HTTP/1.0 200 OK~Content-Length: 0~~                                       | 200 | ''    | false
        HTTP/1.1 404 x\\nContent-Length: 2\\n\\nno                                | 404 | no    | true
        HTTP/1.1 204 No Content~~                                                 | 204 | ''    | true
        HTTP/1.1 304 Not Modified~Content-Length: 9~~                             | 304 | ''    | true
        HTTP/1.1 103 Early Hints~Content-Length: 9~~HTTP/1.1 201 x~Content-Length: 1~~a | 201 | a | true
        HTTP/1.1 200 x~Transfer-Encoding: Chunked~~2;a=b~he~00A~llo, world~0~A: b~~ | 200 | hello, world | true
        HTTP/1.1 200 x~Content-Length: 1~Transfer-Encoding: chunked~~2~he~0~~     | 200 | he    | false
        HTTP/1.1 200 x~Content-Length: ?~Transfer-Encoding: chunked~~2~he~0~~     | 200 | he    | false
        HTTP/1.1 200 x~Transfer-Encoding: , chunked~~00000000000000002~he~0~~     | 200 | he    | true
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~2~he~0~A: b~ ~C: d~~           | 200 | he    | true
        HTTP/1.1 200 x~Content-Length: 2, 02~Content-Length: 2~~he                | 200 | he    | true
        HTTP/1.1 200 x~A: b~ Content-Length: 1~ ~Content-Length:~ 2~~he           | 200 | he    | true
        HTTP/1.1 304 x~Transfer-Encoding: gzip, chunked~~                         | 304 | ''    | true
        HTTP/1.1 204 x~Content-Length: ?~~                                        | 204 | ''    | true
        HTTP/1.2 200 x~Connection: x-closed~Content-Length : 2~~he                | 200 | he    | true
        """)
    void when_aResponseIsSplitAnywhere_then_itIsParsedUpToItsEnd(
            String response, int status, String body, boolean isPersistent) throws Exception {
        byte[] bytes = bytes(response + "next");
        for (int split = 0; split < bytes.length - "next".length(); split++) {
            ResponseParser cut = parsed(bytes, split);
            assertThrows(EOFException.class, () -> cut.endOfInput(false));
            ResponseParser parser = parsed(bytes, split);
            assertFalse(parser.isComplete());
            ByteBuffer rest = ByteBuffer.wrap(bytes, split, bytes.length - split);
            parser.parse(rest);

            assertTrue(parser.isComplete());
            assertEquals("next".length(), rest.remaining());
            assertEquals(status, parser.status());
            assertEquals(body, new String(parser.body().take(), ISO_8859_1));
            assertEquals(isPersistent, parser.isPersistent());
        }
    }

    @Test
    void when_aValueHasAFoldOrABareCrOrNul_then_eachBecomesASpace() throws Exception {
        byte[] bytes = bytes("HTTP/1.1 204 x~A:\ta~\tb\rc\0d ~~");
        assertEquals(List.of("a b c d"), parsed(bytes, bytes.length).headers().allValues("a"));
    }

    @Test
    void when_aBodyHasNoLength_then_itEndsWithTheConnection() throws Exception {
        byte[] bytes = bytes("HTTP/1.1 200 OK~~hello");
        ResponseParser parser = parsed(bytes, bytes.length);
        assertFalse(parser.isComplete());
        assertThrows(EOFException.class, () -> parser.endOfInput(true));
        parser.endOfInput(false);
        assertEquals("hello", new String(parser.body().take(), ISO_8859_1));
        assertFalse(parser.isPersistent());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SSH-2.0-OpenSSH~                                      | does not speak HTTP
        HTTP/1.1 200 x~no colon~                              | has no name
        HTTP/1.1 200 x~Content-Length: -1~~                   | invalid Content-Length
        HTTP/1.1 200 x~Content-Length: 1~Content-Length: 2~~  | invalid Content-Length
        HTTP/1.1 200 x~Transfer-Encoding: gzip, chunked~~     | unknown Transfer-Encoding
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~-1~        | invalid size
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~1~ab~      | longer than its size
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~3~ab~0~~   | CRLF
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~1\\na~0~~ | CRLF
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~1~a ~0~~   | longer than its size
        HTTP/1.1 200 x~Transfer-Encoding: chunked~~10000000000000000~ | invalid size
        HTTP/1.1 200 x~Transfer-Encoding:~~                   | unknown Transfer-Encoding
        HTTP/1.0 200 x~Transfer-Encoding: chunked~~0~~        | HTTP/1.0
        HTTP/1.1 200 x~Content-Length:~~                      | invalid Content-Length
        HTTP/1.1 200 x~ Content-Length: 0~~                   | has no name
        HTTP/1.1 200 x~a b: c~Content-Length: 0~~             | has no name
        HTTP/1.1 101 Switching Protocols~Upgrade: h2c~~       | another protocol
        """)
    void when_aResponseIsMalformed_then_theFailureSaysHow(String response, String problem) {
        byte[] bytes = bytes(response);
        String message = assertThrows(ProtocolException.class, () -> parsed(bytes, bytes.length))
                .getMessage();
        assertTrue(message.contains(problem), message);
    }

    @Test
    void when_theHeadersNeverEnd_then_theyAreRefused_butAStreamMayHaveAnyNumberOfChunks() throws Exception {
        byte[] headers = bytes("HTTP/1.1 200 x~" + "A: b~".repeat(200_000));
        assertThrows(ProtocolException.class, () -> parsed(headers, headers.length));

        byte[] chunks = bytes("HTTP/1.1 200 x~Transfer-Encoding: chunked~~" + "1~a~".repeat(300_000));
        assertEquals(300_000, parsed(chunks, chunks.length).body().size());
    }
}
