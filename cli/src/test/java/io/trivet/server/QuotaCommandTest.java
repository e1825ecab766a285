package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Quota;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code trivet quota}, and the quotas in {@code trivet usage}. */
@Tag("gate")
class QuotaCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient root;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(directory.resolve("node"), "auth.root_token=secret");
        root = TrivetClient.builder(node.uri("").toString()).token("secret").build();
        Files.writeString(directory.resolve("root"), "secret");
        Files.writeString(
                directory.resolve("ml"),
                root.createToken("ml", Permission.writePrefix("ml/")).secret());
        root.put("ml/a", "x".repeat(508));
        root.put("ml/b", "x".repeat(508));
    }

    @BeforeEach
    void removeQuotas() {
        root.quotas().forEach(quota -> root.removeQuota(quota.prefix()));
    }

    private static Run as(String tokenFile, String line) {
        Stream<String> options =
                Stream.of("--endpoint=" + node.uri(""), "--token-file=" + directory.resolve(tokenFile));
        return Run.trivet(Stream.concat(Stream.of(line.split(" ", -1)), options).toArray(String[]::new));
    }

    private static Run quota(String line) {
        return as("root", "quota " + line);
    }

    @Test
    void when_oneLimitIsSet_then_theOtherStays_untilItIsRemovedByName() {
        quota("set ml/ --bytes 1GiB --keys 100_000").succeeds("1.0 KiB of 1.0 GiB  2 of 100000  ml/");
        quota("set ml/ --keys 5").succeeds();
        assertEquals(List.of(new Quota("ml/", 1L << 30, 5L, 1024, 2)), root.quotas());
        quota("set ml/ --bytes 2kB").succeeds();
        assertEquals(List.of(new Quota("ml/", 2000L, 5L, 1024, 2)), root.quotas());

        quota("set ml/ --bytes none").succeeds();
        quota("set ml/ --keys none").fails(2, "quota remove");
        assertEquals(List.of(new Quota("ml/", null, 5L, 1024, 2)), root.quotas());

        quota("remove ml/").succeeds("removed the quota on ml/");
        quota("remove ml/").fails(1, "no quota on ml/");
    }

    @Test
    void when_aQuotaIsBelowTheUsage_then_setSaysSo_andWritesAreRefused() {
        assertEquals("", quota("set ml/ --keys 2").succeeds("100%").err());
        quota("set ml/ --keys 1").expect(0, "200%", "ml/ already exceeds this quota");
        as("ml", "put ml/c 1").fails(9, "507", "ml/");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set  --keys 1            | the prefix is empty
            set --keys 1             | Missing required argument
            set ml --keys 1          | write ml/, or 'ml*'
            set ml/ --all --keys 1   | mutually exclusive
            set ml/                  | give a limit
            set ml/ --bytes 1G       | 1GB
            set ml/ --keys=-1        | --keys
            remove  --timeout=9s     | the prefix is empty
            """)
    void when_aCommandLineIsAmbiguous_then_itIsRefused(String line, String message) {
        quota(line).fails(2, message);
        assertEquals(List.of(), root.quotas());
    }

    @Test
    void when_quotasAreListed_then_prefixesStayText_andJsonIsThatOfTheApi() throws Exception {
        quota("set --all --bytes 4KiB").succeeds();
        quota("set m* --keys 0").succeeds();
        root.setQuota(Keys.of(new byte[] {0x1b, (byte) 0xFF, '/'}), 10L, 3L);

        assertEquals("""
                USED  BYTES               KEYS    QUOTA ON
                25%   1.0 KiB of 4.0 KiB  2       (all keys)
                0%    0 B of 10 B         0 of 3  \\x1b\\xff/
                100%  1.0 KiB             2 of 0  m*
                """, quota("list").out());
        String api = node.send("GET", "/v1/quotas", null, "Authorization", "Bearer secret")
                .body();
        String lines = quota("list --json").out().strip();
        assertEquals(JSON.readTree(api).path("quotas"), JSON.readTree("[" + lines.replace('\n', ',') + "]"));
    }

    @Test
    void when_usageIsShown_then_itHasTheReadableQuotasThatOverlapItsPrefix_alsoInABackup() throws Exception {
        for (String prefix : List.of("", "ml/", "ml/jobs/", "ml/models/", "shop/")) {
            root.setQuota(prefix, null, 10L);
        }
        Path file = directory.resolve("backup");
        try (OutputStream backup = Files.newOutputStream(file)) {
            root.backup(backup);
        }

        assertEquals(List.of("", "ml/", "ml/jobs/"), prefixes(as("root", "usage ml/j --json")));
        assertEquals(List.of("", "ml/", "ml/jobs/"), prefixes(as("root", "usage ml/j --json --backup " + file)));
        assertEquals(List.of("ml/", "ml/jobs/", "ml/models/"), prefixes(as("ml", "usage --json")));
        Run text = as("ml", "usage").succeeds("20%   1.0 KiB  2 of 10  ml/");
        assertFalse(text.out().contains("shop/"));
    }

    private static List<String> prefixes(Run usage) throws Exception {
        JsonNode quotas = JSON.readTree(usage.succeeds().out()).path("quotas");
        return quotas.valueStream().map(quota -> quota.path("prefix").asText()).toList();
    }

    @Test
    void when_theTokenIsNoAdmin_then_itMayOnlyList() {
        root.setQuota("ml/", null, 10L);
        as("ml", "quota list").succeeds("ml/");
        as("ml", "quota set ml/ --keys 11").fails(9, "lacks admin", "--token-file");
        as("ml", "quota remove ml/").fails(9, "lacks admin", "--token-file");
    }
}
