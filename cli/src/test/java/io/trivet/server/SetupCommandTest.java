package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SetupCommandTest {
    private static final String TWO = "a=10.0.0.1 b=10.0.0.2";

    @TempDir
    private Path folder;

    private Path file(String path) {
        return folder.resolve("production").resolve(path);
    }

    private Run setup(String members) {
        return trivet(Stream.concat(Stream.of("setup", file("").toString()), Stream.of(members.split(" ")))
                .toArray(String[]::new));
    }

    private NodeConfig checked(Path directory) throws Exception {
        Path config = directory.resolve("trivet.yaml");
        trivet("server", "--check", "--config", config.toString()).succeeds();
        return ConfigLoader.load(config, List.of());
    }

    @Test
    void when_aServerGetsTheCertificateOfAnother_then_theCheckSaysSo() throws Exception {
        setup(TWO).succeeds("This is a new cluster");
        String[] check = {"server", "--check", "--config", file("a/trivet.yaml").toString()};
        assertEquals("", trivet(check).succeeds().err());

        for (String name : List.of("node.crt", "node.key")) {
            Files.write(file("a").resolve(name), Files.readAllBytes(file("b").resolve(name)));
        }
        trivet(check).expect(0, "clients will refuse this node", "another host than 10.0.0.1");
    }

    /** The content of each file. */
    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(folder)) {
            for (Path path : tree.filter(Files::isRegularFile).toList()) {
                files.put(file("").relativize(path).toString(), Files.readString(path));
            }
        }
        return files;
    }

    private void assertRefused(String members, String... texts) throws IOException {
        Map<String, String> before = files();
        setup(members).fails(2, texts);
        assertEquals(before, files());
    }

    @Test
    void when_aClusterIsSetUp_then_onlyTheOwnerReadsSecrets_andNoServerHasTheCasKey() throws Exception {
        Run run = setup("a=10.0.0.1").succeeds("init");
        Map<String, String> modes = new TreeMap<>();
        for (String path : Stream.concat(Stream.of("", "a", "operator"), files().keySet().stream())
                .toList()) {
            modes.put(path, PosixFilePermissions.toString(Files.getPosixFilePermissions(file(path))));
        }
        assertEquals(
                "{=rwx------, a=rwxr-xr-x, a/ca.crt=rw-r--r--, a/install.sh=rw-r--r--, a/node.crt=rw-r--r--, a/node.key=rw-------,"
                        + " a/root-token=rw-------, a/trivet.yaml=rw-r--r--, operator=rwx------, operator/ca.crt=rw-r--r--,"
                        + " operator/ca.key=rw-------, operator/root-token=rw-------, operator/trivet.yaml=rw-r--r--}",
                modes.toString());
        String token = Files.readString(file("operator/root-token"));
        assertEquals(token, Files.readString(file("a/root-token")));
        assertFalse(run.all().contains(token.strip()));
    }

    @Test
    void when_aDirectoryIsMoved_then_itWorksThere() throws Exception {
        setup(TWO).succeeds();
        Path moved = Files.move(file("b"), folder.resolve("some where"));
        TestNode.deleteTree(file(""));
        NodeConfig config = checked(moved);
        assertEquals("production b", config.clusterId() + " " + config.nodeId());
        assertEquals(moved.resolve("data"), config.dataDir());
        assertFalse(config.trustsNetwork());
    }

    @ParameterizedTest
    @CsvSource({
        "a=10.0.0.1,                 10.0.0.1:8001,        10.0.0.1:7001,  10.0.0.1:7001",
        "a=10.0.0.1:443,             10.0.0.1:443,         10.0.0.1:7001,  10.0.0.1:7001",
        "a=One.example.com:81:71,    one.example.com:81,   one.example.com:71, 0.0.0.0:71",
        "a=fd00:0::1,                [fd00::1]:8001,       [fd00::1]:7001, [fd00::1]:7001",
        "a=fd00:1:2:3:4:5:6:7,       [fd00:1:2:3:4:5:6:7]:8001, [fd00:1:2:3:4:5:6:7]:7001, [fd00:1:2:3:4:5:6:7]:7001",
        "a=[fd00::1]:81:71,          [fd00::1]:81,         [fd00::1]:71,   [fd00::1]:71",
        "null=localhost,             localhost:8001,       localhost:7001, localhost:7001"
    })
    void when_aHostIsGiven_then_itIsTheMembers(String member, String http, String raft, String listen)
            throws Exception {
        setup(member).succeeds();
        NodeConfig config = checked(file(member.substring(0, member.indexOf('='))));
        assertEquals(
                List.of(http, raft, listen),
                Stream.of(
                                config.self().http(),
                                config.self().raft(),
                                config.raft().listen())
                        .map(Object::toString)
                        .toList());
        setup(member).succeeds("kept");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.0.0.1                  | is not ID=HOST",
                "a=                        | the address in 'a='",
                "=10.0.0.1                 | the ID in",
                "../a=10.0.0.1             | the ID in",
                "..=10.0.0.1               | cannot be an ID",
                "Operator=10.0.0.1         | cannot be an ID",
                "a=0.0.0.0                 | that others can reach",
                "a=10.0.0.256              | the address in",
                "a=https://one             | the address in",
                "a=10.0.0.1:70000          | the address in",
                "a=one:1:2:3               | is not ID=HOST",
                "a=10.0.0.1:7001           | both have 10.0.0.1:7001",
                "a=10.0.0.1 b=10.0.0.1:80  | both have 10.0.0.1:7001",
                "a=10.0.0.1 a=10.0.0.2     | two members have the ID a",
                "a=10.0.0.1 A=10.0.0.2     | two members have the ID A",
                "a=localhost b=10.0.0.2    | loopback"
            })
    void when_aMemberIsInvalid_then_nothingIsWritten(String members, String reason) {
        setup(members).fails(2, reason);
        assertFalse(Files.exists(file("")));
    }

    @Test
    void when_theDirectoryIsForgotten_orTheMembersAreTooMany_then_nothingIsWritten() throws Exception {
        trivet("setup", folder.resolve("a=10.0.0.1").toString(), "b=10.0.0.2").fails(2, "first argument");
        setup(String.join(
                        " ",
                        IntStream.range(1, 11)
                                .mapToObj(i -> "n" + i + "=10.0.0." + i)
                                .toList()))
                .fails(2, "at most 9");
        assertEquals(Map.of(), files());
    }

    @Test
    void when_itIsRunAgain_then_nothingChanges() throws Exception {
        setup(TWO).succeeds();
        Map<String, String> before = files();
        setup(TWO).succeeds();
        assertEquals(before, files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"c=10.0.0.3", TWO + " c=10.0.0.3"})
    void when_aServerIsAdded_then_onlyTheListsChange_andOwnSettingsStay(String members) throws Exception {
        setup(TWO).succeeds();
        Files.writeString(file("a/trivet.yaml"), "limits: {rate: 5}\n", StandardOpenOption.APPEND);
        Map<String, String> before = files();
        setup(members).succeeds("member add c --raft '10.0.0.3:7001' --http '10.0.0.3:8001'");

        Map<String, String> after = files();
        String line = "  - {id: \"c\", raft: \"10.0.0.3:7001\", http: \"10.0.0.3:8001\"}\n";
        before.forEach((path, text) -> {
            assertEquals(text, after.get(path).replace(line, ""), path);
            assertEquals(path.endsWith(".yaml"), after.get(path).contains(line), path);
        });
        assertEquals(before.get("a/root-token"), after.get("c/root-token"));
        assertEquals(before.get("a/ca.crt"), after.get("c/ca.crt"));
        assertEquals(3, checked(file("c")).members().size());
    }

    @Test
    void when_theOperatorMarksAnObserver_then_allServersGetTheMark() throws Exception {
        setup(TWO).succeeds();
        Path config = file("operator/trivet.yaml");
        Files.writeString(
                config, Files.readString(config).replace("10.0.0.2:8001\"}", "10.0.0.2:8001\", observer: true}"));
        Disk.deleteTree(file("b"));
        setup("b=10.0.0.2 c=10.0.0.3").succeeds("'10.0.0.2:8001' --observer\n", "'10.0.0.3:8001'\n");

        for (String server : List.of("a", "b", "c")) {
            assertEquals(List.of("b"), List.copyOf(checked(file(server)).observers()), server);
        }
    }

    /** Leaves the files up to each point of a run, and the next one unfinished. */
    @Test
    void when_aRunWasInterrupted_then_theNextCompletesIt_andKeepsItsSecrets() throws Exception {
        List<String> order = List.of(
                "operator/root-token",
                "operator/trivet.yaml",
                "a/node.crt",
                "a/node.key",
                "a/root-token",
                "a/ca.crt",
                "a/install.sh",
                "a/trivet.yaml");
        Files.createDirectories(file(".operator.new"));
        Files.writeString(file(".operator.new/ca.crt"), "half");
        setup("a=10.0.0.1").succeeds();
        for (int done = 0; done < order.size(); done++) {
            for (String path : order.subList(done, order.size())) {
                Files.delete(file(path));
            }
            Map<String, String> kept = files();
            kept.remove(order.get(done).equals("a/node.key") ? "a/node.crt" : "");
            Files.writeString(file(order.get(done) + ".new"), "half");

            setup("a=10.0.0.1").succeeds();
            assertTrue(files().entrySet().containsAll(kept.entrySet()), order.get(done));
            assertEquals(order.size() + 2, files().size());
            checked(file("a"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"operator", "operator/root-token", "operator/ca.key", "operator/ca.crt", "a/node.crt"})
    void when_aFileIsLostThatOthersDependOn_then_noOtherIsMade(String lost) throws Exception {
        setup(TWO).succeeds();
        Files.move(file(lost), folder.resolve("aside"));
        assertRefused(TWO + " c=10.0.0.3", file(lost).toString());
    }

    @Test
    void when_aDirectoryDoesNotFit_then_itIsRefusedUntilItIsMovedAway() throws Exception {
        setup(TWO).succeeds();
        String key = Files.readString(file("b/node.key"));
        assertRefused("c=10.0.0.2", "both have", "delete its line");
        assertRefused("b=10.0.0.22", "other addresses", "move it away");
        Files.delete(file("b/trivet.yaml"));
        assertRefused("b=10.0.0.22", "for another host");
        Files.writeString(file("b/root-token"), "the-token-of-another-cluster");
        assertRefused(TWO, "another root token");

        Files.move(file("b"), folder.resolve("aside"));
        setup("b=10.0.0.22").succeeds();
        assertNotEquals(key, Files.readString(file("b/node.key")));
        assertEquals(checked(file("b")).members(), checked(file("a")).members());
    }

    @Test
    void when_theOperatorBringsACa_then_itSigns_andCertsRenewsFromIt() throws Exception {
        trivet("certs", file("operator").toString(), "--client", "me").succeeds();
        String ca = Files.readString(file("operator/ca.crt"));
        setup(TWO).succeeds();
        assertEquals(ca, Files.readString(file("a/ca.crt")));

        trivet(
                        "certs",
                        file("operator").toString(),
                        "--config",
                        file("operator/trivet.yaml").toString())
                .succeeds();
        Files.writeString(file("a/node.crt"), Files.readString(file("operator/a.crt")));
        Files.writeString(file("a/node.key"), Files.readString(file("operator/a.key")));
        checked(file("a"));
    }
}
