package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OpenFilesTest {

    /** The figures of docs/operations.md. */
    @ParameterizedTest
    @CsvSource({"250,25,25,0", "400,40,40,86", "1024,102,102,462", "4096,409,409,2804", "14000,512,1000,12000"})
    void when_theLimitIsLow_then_clientsGetWhatIsLeft(int limit, int store, int members, int clients) throws Exception {
        OpenFiles files = new OpenFiles(limit);
        NodeConfig config = ConfigLoader.load(null, List.of("http.io_threads=2"));
        assertEquals(
                List.of(store, members, clients),
                List.of(files.forStore(), files.forMembers(), files.forClients(config)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http.max_connections=1", "http.max_connections=1000000", "raft.snapshot_log_size=64GiB"})
    void when_theLimitIsAsAdvised_then_clientsGetAllTheirConnections(String setting) throws Exception {
        NodeConfig config = ConfigLoader.load(null, List.of(setting));
        assertEquals(config.http().maxConnections(), new OpenFiles(OpenFiles.wanted(config)).forClients(config));
    }
}
