package io.trivet.torture.multikey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.client.PlayedServer;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.history.History;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streamed lists of a server that sends what it is told. */
class ListReaderTest {

    private final Queue<Call> calls = new ArrayDeque<>();
    private final History complaints = new History();

    @AutoClose
    private PlayedServer server;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "{'key':'bank/1'}|{'key':'filler/1'}|{'end':true,'revision':9,'count':2}|; 1; 0",
                "{'end':true,'revision':9,'count':0}|; 1; 0",
                "{'key':'bank/1'}|{'problem':{'code':'stopping'}}|; 0; 0",
                "{'key':'bank/1'}|{'end':true,'revision':9,'count':2}|; 0; 1",
                "{'key':'bank/1'}|{'end':true,'revision':8,'count':1}|; 0; 1",
                "{'key':'bank/1'}|; 0; 1",
                "{'key':'bank/1'}|{'key'; 0; 1",
            })
    void when_aStreamEnds_then_itsLastLineSaysWhetherItIsWhole(String lines, int lists, int complained) {
        server = new PlayedServer(exchange -> {
            byte[] body = lines.replace('\'', '"').replace('|', '\n').getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Kv-Revision", "9");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        Node node = new Node("node1", server.client());
        new ListReader(new Session(1, List.of(node), calls, complaints)).stream(ReadOptions.LINEARIZABLE);
        assertEquals(lists, calls.size());
        assertEquals(complained, complaints.complaints().size());
    }
}
