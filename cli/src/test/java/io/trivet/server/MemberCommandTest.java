package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.PlayedNodes.Answer;
import io.trivet.server.cli.Main;
import io.trivet.server.failure.ExitCode;
import io.trivet.testing.FreePorts;
import io.trivet.testing.JavaProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code trivet member}, {@code leader} and {@code status} make of what nodes answer. The nodes are played. */
class MemberCommandTest {
    private static final String WITH_NODE2 = cluster("node1", "node2");
    private static final String WITHOUT_NODE2 = cluster("node1");

    private final PlayedNodes nodes = new PlayedNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void when_removalIsUnknownAndTheMemberIsGone_then_itIsRemoved() {
        String node = node(Map.of("DELETE", problem(504, "late"), "GET", new Answer(200, WITHOUT_NODE2)));
        Run ended = trivet("member", "remove", "node2", "--endpoint", node).succeeds();
        assertEquals("removed node2\n", ended.out());
    }

    @Test
    void when_removalIsUnknownAndTheMemberIsListed_then_nothingIsClaimed() {
        String node = node(Map.of("DELETE", problem(504, "late"), "GET", new Answer(200, WITH_NODE2)));
        Run ended = trivet("member", "remove", "node2", "--endpoint", node);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("", ended.out());
        assertEquals(
                "trivet: it is not known whether node2 is removed: late; look with trivet member list\n", ended.err());
    }

    @Test
    void when_removalIsUnknownAndNobodyCanTell_then_nothingIsClaimed() {
        String node = node(Map.of("DELETE", problem(504, "late"), "GET", problem(503, "it is starting")));
        Run ended = trivet("member", "remove", "node2", "--endpoint", node);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("", ended.out());
        assertTrue(ended.err().contains("is unavailable: it is starting"), ended.err());
    }

    @Test
    void when_additionIsUnknownAndTheMemberIsListed_then_itIsAdded() {
        String node = node(Map.of("POST", problem(504, "late"), "GET", new Answer(200, WITH_NODE2)));
        Run ended =
                trivet("member", "add", "node2", "--raft", "h:1", "--http", "h:2", "--wait", "0", "--endpoint", node);
        ended.succeeds();
        assertTrue(ended.out().startsWith("added node2"), ended.out());
    }

    @Test
    void when_clusterRefuses_then_itIsNoFailureOfTheProgram() {
        String node = node(Map.of("DELETE", problem(409, "too few would be left")));
        Run ended = trivet("member", "remove", "node2", "--endpoint", node);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("trivet: node2 is not removed: too few would be left\n", ended.err());
    }

    @Test
    void when_replacementStopsHalfWay_then_theMessageSaysHowToGoOn() {
        String cluster = "{\"members\":[{\"id\":\"node2\",\"raft\":\"h:1\",\"http\":\"h:2\"}]}";
        String node = node(Map.of(
                "GET", new Answer(200, cluster),
                "DELETE", new Answer(204, ""),
                "POST", problem(409, "another change came first")));
        Run ended = trivet("member", "replace", "node2", "--endpoint", node);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("removed node2\n", ended.out());
        assertEquals(
                "trivet: node2 is not added: another change came first; node2 is removed, go on with: trivet member"
                        + " add node2 --raft h:1 --http h:2\n",
                ended.err());
    }

    @Test
    void when_firstNodeIsStarting_then_theNextIsAsked() {
        String first = node(Map.of("GET", problem(503, "it is starting")));
        String second = node(Map.of("GET", new Answer(200, WITH_NODE2)));
        for (String command : List.of("status", "member list")) {
            List<String> line = new ArrayList<>(List.of(command.split(" ")));
            line.addAll(List.of("--endpoint", first, "--endpoint", second));
            trivet(line.toArray(String[]::new)).succeeds("node2");
        }
    }

    @Test
    void when_nobodyAnswers_then_everyNodeIsNamed() {
        List<Integer> free = FreePorts.some(2);
        String one = "http://127.0.0.1:" + free.get(0);
        String two = "http://127.0.0.1:" + free.get(1);
        Run ended = trivet("status", "--endpoint", one, "--endpoint", two);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("trivet: no node responds at " + one + ", " + two + "\n", ended.err());
    }

    @Test
    void when_endpointIsNoUrl_then_theCommandLineIsWrong() {
        for (String command : List.of("status", "member list", "snapshot save /nowhere/file")) {
            List<String> line = new ArrayList<>(List.of(command.split(" ")));
            line.addAll(List.of("--endpoint", "127.0.0.1"));
            Run ended = trivet(line.toArray(String[]::new));
            assertEquals(ExitCode.CONFIGURATION.code(), ended.code(), ended.err());
            assertFalse(ended.err().contains("Exception"), ended.err());
        }
    }

    @Test
    void when_thereIsNoLeader_then_statusShowsTheRestAndFails() {
        AtomicInteger calls = new AtomicInteger();
        String node = node(method -> {
            calls.incrementAndGet();
            return new Answer(200, WITH_NODE2.replace("\"node1\",\"members", "null,\"members"));
        });
        Run ended = trivet("status", "--endpoint", node);
        assertEquals(1, calls.get(), "a question that needs a leader would take until its timeout");
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertTrue(ended.out().contains("leader none") && ended.out().contains("node2"), ended.out());
        assertEquals(
                "trivet: the cluster has no leader; it needs a quorum of its members, or trivet takeover if that is lost for good\n",
                ended.err());
    }

    @Test
    void when_aClientOverloadsAnotherNode_then_statusShowsItFirst() {
        String status = """
                {"leader":"a","members":[{"id":"a","role":"leader"},{"id":"b","role":"follower"},{"id":"c","role":"unreachable"}]}""";
        String load = """
                {"node":"%s","clients":[{"address":"10.0.0.9","token_name":"%s","requests_per_second":%d}],
                "prefixes":[{"prefix":"%2$s/","requests_per_second":%3$d}]}""";
        String own = load.formatted("a", "web", 2);
        String all = "{\"nodes\":[" + own + "," + load.formatted("b", "shop", 900) + ","
                + load.formatted("c", "old", 999) + "]}";
        Map<String, String> bodies = Map.of("/v1/cluster", status, "/v1/load", own, "/v1/cluster/load", all);
        String node = nodes.start(request -> new Answer(200, bodies.get(request.getRequestPath())));

        String shown = trivet("status", "--endpoint", node).succeeds().out();

        assertTrue(shown.endsWith("""
                by client and by prefix:
                     900.0  b  10.0.0.9  shop
                       2.0  a  10.0.0.9  web
                     900.0  b  shop/
                       2.0  a  web/
                """), shown);
    }

    @Test
    void when_jsonIsAskedFor_then_itIsThatOfTheApi_withTheSameExitCodes() {
        String members = "\"members\":[{\"id\":\"a\",\"of_a_newer_release\":1},{\"id\":\"b\",\"lag\":null}]";
        String led = "{\"leader\":\"a\"," + members;
        String unled = "{\"leader\":null," + members + "}";
        Map<String, Answer> answers = new ConcurrentHashMap<>(Map.of(
                "/v1/cluster", new Answer(200, led + "}"),
                "/v1/cluster/load", new Answer(200, "{\"nodes\":[{\"node\":\"é\"}]}")));
        String node = nodes.start(request -> answers.get(request.getRequestPath()));
        String[] status = {"status", "--json", "--endpoint", node};

        assertEquals(
                led + ",\"load\":[{\"node\":\"\\u00E9\"}]}\n",
                trivet(status).succeeds().out());
        assertEquals(
                "{\"id\":\"a\",\"of_a_newer_release\":1}\n{\"id\":\"b\",\"lag\":null}\n",
                trivet("member", "list", "--json", "--endpoint", node)
                        .succeeds()
                        .out());

        answers.put("/v1/cluster/load", problem(403, "needs operate"));
        assertEquals(led + "}\n", trivet(status).succeeds().out());

        answers.put("/v1/cluster", new Answer(200, unled));
        assertEquals(
                unled + "\n", trivet(status).expect(ExitCode.CLUSTER.code()).out());
    }

    @Test
    void when_aMemberIsBehind_then_theLastColumnHasTheSeconds() {
        String members = "{'leader':'a','members':[{'id':'a','role':'unreachable','behind_seconds':61.257},"
                + "{'id':'b','behind_seconds':null}]}";
        String node = node(Map.of("GET", new Answer(200, members.replace('\'', '"'))));
        for (Run ended : List.of(trivet("status", "--endpoint", node), trivet("member", "list", "--endpoint", node))) {
            assertTrue(ended.out().matches("(?s).* BEHIND\na .* 61\\.26s\nb .* -\n"), ended.out());
        }
    }

    @Test
    void when_aMemberHasNoSpace_then_statusSaysWhy() {
        String node = node(
                Map.of(
                        "GET",
                        new Answer(
                                200,
                                "{\"leader\":\"a\",\"members\":[{\"id\":\"a\"},{\"id\":\"b\",\"shortage\":\"its disk is full\"}]}")));
        String shown = trivet("status", "--endpoint", node).out();
        assertTrue(shown.endsWith("\nb has no space for more data: its disk is full\n"), shown);
        assertFalse(shown.contains("a has no space"), shown);
    }

    @Test
    void when_aMemberReceivesItsData_then_itIsShownHowMuchHasArrived() {
        String learner = "{\"leader\":\"a\",\"members\":[{\"id\":\"a\"},{\"id\":\"b\",\"role\":\"learner\"%s}]}";
        String loading = learner.formatted(",\"loaded_bytes\":1048576,\"total_bytes\":2097152");
        String node = node(Map.of("GET", new Answer(200, loading)));
        String listed = trivet("member", "list", "--endpoint", node).out();
        assertTrue(listed.endsWith("  loading, 50% of 2.0 MiB\n"), listed);
        String status = trivet("status", "--endpoint", node).out();
        assertTrue(status.endsWith("\nb is loading its data, 50% of 2.0 MiB\n"), status);

        AtomicInteger asked = new AtomicInteger();
        String joining = node(method -> method.equals("POST")
                ? new Answer(201, "{}")
                : new Answer(
                        200,
                        asked.incrementAndGet() < 2
                                ? loading
                                : learner.formatted("").replace("learner", "follower")));
        String added = trivet("member", "add", "b", "--raft", "h:1", "--http", "h:2", "--endpoint", joining)
                .out();
        assertTrue(added.endsWith("\nb is loading its data, 50% of 2.0 MiB\nb is a member that votes\n"), added);
    }

    /** A node that is cut off knows no leader; the others do. */
    @Test
    void when_oneNodeKnowsALeader_then_itsViewIsShown() {
        String cutOff = node(Map.of("GET", new Answer(200, "{\"leader\":null,\"members\":[]}")));
        String node = node(Map.of("GET", new Answer(200, WITH_NODE2)));
        Run ended = trivet("leader", "--endpoint", cutOff, "--endpoint", node).succeeds();
        assertEquals("node1\n", ended.out());
    }

    @Test
    void when_leadershipIsNotHandedOver_then_itIsAskedForOnce() {
        AtomicInteger asked = new AtomicInteger();
        Answer failed = new Answer(503, "{\"code\":\"transfer_failed\",\"detail\":\"node2 did not take over\"}");
        String node = node(method -> {
            if (method.equals("GET")) {
                return new Answer(200, WITH_NODE2);
            }
            asked.incrementAndGet();
            return failed;
        });
        Run ended = trivet("leader", "node2", "--endpoint", node, "--endpoint", node);
        assertEquals(ExitCode.CLUSTER.code(), ended.code());
        assertEquals("trivet: node2 does not lead: node2 did not take over\n", ended.err());
        assertEquals(1, asked.get());
    }

    @Test
    void when_leadershipIsHandedOver_then_itIsSaidWhoLeads() {
        AtomicBoolean moved = new AtomicBoolean();
        String node = node(method -> {
            if (method.equals("POST")) {
                moved.set(true);
                return new Answer(200, "{}");
            }
            return new Answer(200, "{\"leader\":\"" + (moved.get() ? "node2" : "node1") + "\"}");
        });
        assertEquals(
                "node2 leads now, and node1 follows\n",
                trivet("leader", "node2", "--endpoint", node).out());
        assertEquals(
                "node2 leads already\n",
                trivet("leader", "node2", "--endpoint", node).out());
    }

    @Test
    void when_prioritiesDiffer_then_statusShowsThem_andATransferToTheLeaderHolds() {
        String status = """
                {"leader":"node1","members":[{"id":"node1","role":"leader","leader_priority":%s,"leads_because":"%s"},
                {"id":"node2","role":"follower","leader_priority":90},{"id":"node3","role":"unreachable"}]}""";
        AtomicBoolean held = new AtomicBoolean();
        String node = node(method -> {
            held.compareAndSet(false, method.equals("POST"));
            return new Answer(200, status.formatted(0, "node2 has a slow disk"));
        });
        String table = trivet("status", "--endpoint", node).out();
        assertEquals(
                List.of("PRIORITY", "0", "90", "-"),
                table.lines()
                        .skip(2)
                        .limit(4)
                        .map(line -> line.replaceAll(".* ", ""))
                        .toList());
        assertTrue(table.contains("\nnode1 leads for now: node2 has a slow disk\n"), table);
        assertEquals(
                "node1 leads already\nnode1 ignores higher priorities for 10m\n",
                trivet("leader", "node1", "--endpoint", node).out());
        assertTrue(held.get());

        String equal = node(method -> new Answer(200, status.formatted(90, "")));
        assertTrue(trivet("status", "--endpoint", equal).out().contains(" BEHIND\n"));
    }

    @Test
    void when_aVoterThatIsDownMayHaveAHigherPriority_then_aTransferToTheLeaderHolds() {
        AtomicBoolean held = new AtomicBoolean();
        String node = node(method -> {
            held.compareAndSet(false, method.equals("POST"));
            return new Answer(200, """
                    {"leader":"node1","members":[{"id":"node1","role":"leader","leader_priority":50},
                    {"id":"node2","role":"unreachable"}]}""");
        });
        assertEquals(
                "node1 leads already\n",
                trivet("leader", "node1", "--endpoint", node).out());
        assertTrue(held.get());
    }

    /** A leader before 0.7.0 asks for none, and the request of a later one may be lost. */
    @Test
    void when_theLeaderHasMovedToALowerPriority_then_theCommandAsksForTheHoldThatItReports() {
        AtomicInteger transfers = new AtomicInteger();
        String node = node(method -> {
            int made = transfers.addAndGet(method.equals("POST") ? 1 : 0);
            return new Answer(200, """
                    {"leader":"%s","members":[{"id":"node1","leader_priority":50},
                    {"id":"node2","leader_priority":0}]}""".formatted(made == 0 ? "node1" : "node2"));
        });
        assertEquals(
                "node2 leads now, and node1 follows\nnode2 ignores higher priorities for 10m\n",
                trivet("leader", "node2", "--endpoint", node).out());
        assertEquals(2, transfers.get());
    }

    /** Docker Compose makes host names with an underscore. */
    @Test
    @Tag("release:tools")
    void when_proxiesAreSetAndTheHostHasAnUnderscore_then_theNodeIsAskedItself(@TempDir Path folder) throws Exception {
        String node = node(Map.of("GET", new Answer(200, WITH_NODE2)));
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 trivet_node1\n");
        assertEquals("0 node1", lastLine(hosts, "leader", "--endpoint", node.replace("127.0.0.1", "trivet_node1")));
        assertEquals(
                "9 trivet: no node responds at http://a_b:1 (unknown host), http://ab:1 (unknown host)",
                lastLine(hosts, "leader", "--endpoint", "a_b:1", "--endpoint", "ab:1"));
    }

    /** The exit code of a process of its own, and what it says in the end, since the JVM reads the proxies and the hosts once. */
    private static String lastLine(Path hosts, String... command) throws Exception {
        String nobody = Integer.toString(FreePorts.one());
        List<String> options = List.of(
                "-Djdk.net.hosts.file=" + hosts,
                "-Dhttp.proxyHost=127.0.0.1",
                "-Dhttp.proxyPort=" + nobody,
                "-Dhttp.nonProxyHosts=",
                "-DsocksProxyHost=127.0.0.1",
                "-DsocksProxyPort=" + nobody,
                "-DsocksNonProxyHosts=");
        Process tool = JavaProcess.of(options, Main.class, command).start();
        List<String> told = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return tool.waitFor() + " " + told.get(told.size() - 1);
    }

    private static String cluster(String... ids) {
        Map<String, String> members = new HashMap<>();
        for (String id : ids) {
            members.put(id, "{\"id\":\"" + id + "\",\"role\":\"follower\"}");
        }
        return "{\"leader\":\"node1\",\"members\":[" + String.join(",", members.values()) + "]}";
    }

    private static Answer problem(int status, String detail) {
        return new Answer(status, "{\"code\":\"test\",\"detail\":\"" + detail + "\"}");
    }

    /** A node that gives each method one answer. */
    private String node(Map<String, Answer> answers) {
        return node(answers::get);
    }

    private String node(Function<String, Answer> answers) {
        return nodes.start(request -> answers.apply(request.getRequestMethod().toString()));
    }
}
