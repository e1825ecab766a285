package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.cli.process.LogbackLevels;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.http.HttpServer;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** {@code /v1/log-level}. All nodes of a process have the same loggers. */
@Isolated("it changes what all nodes log")
class LogLevelTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path folder;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new TestNode(folder.resolve("node"), new LogbackLevels(SystemScheduler.INSTANCE));
        node.awaitReady();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void restore() {
        put("{'level':'configured'}");
    }

    private static HttpResponse<String> put(String body) {
        return node.send("PUT", "/v1/log-level", body.replace('\'', '"'));
    }

    /** What the node says of a logger; missing if that has the level of its parent. */
    private static JsonNode level(String logger) throws Exception {
        HttpResponse<String> levels = node.send("GET", "/v1/log-level", null);
        assertEquals(200, levels.statusCode(), levels.body());
        for (JsonNode each : JSON.readTree(levels.body()).path("loggers")) {
            if (each.path("logger").asText().equals(logger)) {
                return each;
            }
        }
        return JSON.missingNode();
    }

    @Test
    void when_levelIsChanged_then_itAppliesUntilItIsRestored() throws Exception {
        String before = level("io.trivet").path("level").textValue();
        HttpResponse<String> changed = put("{'level':'trace','ttl':'10m'}");
        assertEquals(200, changed.statusCode(), changed.body());
        assertTrue(LoggerFactory.getLogger(HttpServer.class).isTraceEnabled());
        JsonNode now = level("io.trivet");
        assertEquals("TRACE", now.path("level").textValue());
        assertEquals(before, now.path("configured").textValue());
        assertTrue(now.path("remaining").textValue().matches("5\\d{5}ms|600000ms"), now::toString);

        put("{'level':'DEBUG'}"); // the configured level is still the first one
        assertEquals(before, level("io.trivet").path("configured").textValue());
        put("{'level':'configured','logger':'io.trivet'}");
        assertEquals(JSON.readTree("{\"logger\":\"io.trivet\",\"level\":\"" + before + "\"}"), level("io.trivet"));
        assertFalse(LoggerFactory.getLogger(HttpServer.class).isTraceEnabled());
    }

    @Test
    void when_timeIsOver_then_theConfiguredLevelIsBack() throws Exception {
        LoggerFactory.getLogger(HttpServer.class);
        put("{'level':'OFF','logger':'HttpServer','ttl':'10m'}");
        assertEquals("OFF", level(HttpServer.class.getName()).path("level").textValue());
        put("{'level':'DEBUG','logger':'HttpServer','ttl':'1ms'}");
        Poll.until(() -> level(HttpServer.class.getName()).isMissingNode());
    }

    @Test
    void when_parentIsChangedToo_then_theLevelAfterwardsIsTheOneThatTheParentHasThen() throws Exception {
        LoggerFactory.getLogger(HttpServer.class);
        String before = level("io.trivet").path("level").textValue();
        put("{'level':'TRACE','ttl':'10m'}");
        put("{'level':'ERROR','logger':'HttpServer','ttl':'5m'}");
        assertEquals(
                "TRACE", level(HttpServer.class.getName()).path("configured").textValue());
        put("{'level':'ERROR','logger':'HttpServer','ttl':'20m'}");
        assertEquals(
                before, level(HttpServer.class.getName()).path("configured").textValue());
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "invalid_parameter, {'level':'DEBUG'\\,'logger':'io.trivet.nothing'}",
                "invalid_parameter, {'level':'DEBUG'\\,'logger':''}",
                "invalid_parameter, {'level':'DEBUG'\\,'logger':'io.undertow'}",
                "invalid_parameter, {'level':'DEBUG'\\,'logger':'ROOT'}",
                "invalid_parameter, {'level':'DEBUG'\\,'logger':'RpcRequestProcessor'}",
                "invalid_parameter, {'level':'VERBOSE'}",
                "invalid_parameter, {'level':'ALL'}",
                "invalid_parameter, {'level':'DEBUG'\\,'ttl':'soon'}",
                "invalid_json, {'logger':'io.trivet'}",
                "invalid_json, {'level':'DEBUG'\\,'for':'1h'}"
            },
            delimiterString = ", ")
    void when_nameOrLevelIsUnknown_then_nothingChanges(String code, String body) throws Exception {
        String before = node.send("GET", "/v1/log-level", null).body();
        HttpResponse<String> refused = put(body.replace("\\", ""));
        assertEquals(400, refused.statusCode(), refused.body());
        assertEquals(code, JSON.readTree(refused.body()).path("code").textValue());
        assertEquals(before, node.send("GET", "/v1/log-level", null).body());
    }

    @Test
    @Tag("gate")
    void when_allIsLogged_then_noValueAndNoTokenIs() throws Exception {
        String root = "root-token-that-is-not-logged";
        String value = "value-that-is-not-logged";
        List<String> loggers = List.of("io.trivet", "com.alipay", "com.alipay.sofa.jraft.util");
        for (String logger : loggers) {
            assertEquals(200, put("{'level':'TRACE','logger':'" + logger + "'}").statusCode());
        }
        assertFalse(
                LoggerFactory.getLogger("com.alipay.sofa.jraft.rpc.RpcRequestProcessor")
                        .isErrorEnabled(),
                "it logs requests with their values");
        try (RecordedLog trivet = new RecordedLog(loggers.get(0));
                RecordedLog jraft = new RecordedLog(loggers.get(1));
                RecordedLog utilities = new RecordedLog(loggers.get(2));
                TestCluster cluster = new TestCluster(Files.createDirectory(folder.resolve("cluster")), root)) {
            String[] token = {"Authorization", "Bearer " + root};
            for (int i = 0; i < TestCluster.MEMBERS; i++) {
                assertEquals(
                        201, cluster.ask(i, "PUT", "/v1/kv/k" + i, value, token).status());
                assertEquals(
                        200, cluster.ask(i, "GET", "/v1/kv/k" + i, "", token).status());
                assertEquals(
                        400, cluster.ask(i, "POST", "/v1/txn", value, token).status());
            }
            cluster.restartAll();
            List<ILoggingEvent> events = Stream.of(trivet, jraft, utilities)
                    .flatMap(log -> log.events().stream())
                    .toList();
            assertTrue(jraft.events().stream()
                    .anyMatch(event -> event.getLoggerName().contains("NodeImpl")));
            for (ILoggingEvent event : events) {
                String text = event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy());
                assertFalse(text.contains("not-logged"), text);
            }
        }
    }
}
