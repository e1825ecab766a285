package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.PlayedNodes.Answer;
import io.trivet.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code trivet takeover} makes of what is typed, and of what a node answers. The node is played. */
class TakeoverCommandTest {
    private static final String FACTS =
            "\"newest\":\"e\",\"revision\":4711,\"age_seconds\":12.4,\"members\":[\"d\",\"e\"],\"lost\":[\"a\",\"b\",\"c\"]";
    private static final String DOWN = "127.0.0.1:" + FreePorts.one();
    private static final Answer PLAN = new Answer(200, "{" + FACTS + "}");
    private static final Answer DECIDED =
            new Answer(200, "{\"id\":\"1f\",\"time\":\"2026-01-31T12:00:00.123Z\"," + FACTS + "}");
    private static final Answer STATUS = new Answer(200, """
            {"leader":"e","takeover":%s,"members":[
              {"id":"d","http":"%s","role":"learner","loaded_bytes":1024,"total_bytes":2048},
              {"id":"e","http":"%s","role":"leader"}]}""".formatted(DECIDED.body(), DOWN, DOWN));

    private final PlayedNodes nodes = new PlayedNodes();
    private final List<String> methods = new CopyOnWriteArrayList<>();
    private final AtomicInteger askedIfReady = new AtomicInteger();

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void when_theLostAreTyped_then_itTakesOver_andWaitsUntilTheClusterServes() {
        Run ended = run("c, a  b\r\nyes\r\n", "takeover --endpoint " + node(PLAN, DECIDED));
        assertEquals(new Run(0, """
                Newest data:        e, revision 4711, last known to be up to date 12.4s before
                New cluster:        d, e
                Left out:           a, b, c
                Writes that only the lost members have will be missing.
                Make sure that the lost members do not run. Then type their names:
                Take over without them? This cannot be undone. Type yes or no:
                The takeover was decided at 2026-01-31T12:00:00Z.
                d is loading its data, 50% of 2.0 KiB; it joins by itself.
                The new cluster serves. It agrees with the old one up to revision 4711.
                Next:
                  - Give your clients the new addresses: DOWN, DOWN
                  - Change members to d, e in all configurations, also on lost machines.
                  - Save a backup: trivet snapshot save FILE
                  - Add members until there are three, so that one may fail: trivet member add
                """.replace("DOWN", DOWN), ""), ended);
        assertEquals(2, askedIfReady.get());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''          | the input ended before the answer; a script gives --yes and --lost
            a b c/      | the input ended before the answer; a script gives --yes and --lost
            a b/yes/    | not all lost members were named
            a b c d/y/  | d responds, so it is not lost
            yes/yes/    | there is no member yes
            a b c//     | the answer was not yes
            """)
    void when_theAnswersAreWrong_then_nothingIsSent(String typed, String sentence) {
        Run ended = run(typed.replace('/', '\n'), "takeover --endpoint " + node(PLAN));
        ended.fails(9);
        assertEquals("trivet: no takeover: " + sentence + "\n", ended.err());
        assertEquals(List.of("GET"), methods);
    }

    @Test
    void when_theNodeRestarts_then_thePostIsRepeated_withoutAPlan() {
        String node = node(
                problem(409, "not_settled"),
                problem(504, "timeout"),
                new Answer(0, ""),
                problem(503, "starting"),
                DECIDED);
        Run ended = run("", "takeover --yes --lost a,b,c --endpoint " + node).succeeds();
        assertTrue(ended.out().startsWith("Waiting for up to 45s: it says not_settled\nNewest data:"), ended.out());
        assertEquals(List.of("POST", "POST", "POST", "POST", "POST"), methods);
    }

    @Test
    void when_anotherOperatorWasQuicker_then_theResultIsTheSame() {
        String node = node(problem(409, "majority_answers"));
        Run ended = run("", "takeover --lost c,b,a --endpoint " + node);
        assertTrue(ended.code() == 0 && ended.out().contains("The new cluster serves."), ended::toString);
        run("", "takeover --lost d --endpoint " + node).fails(9);
        run("", "takeover --endpoint " + node).fails(9);
    }

    @ParameterizedTest
    @CsvSource({
        "409, lost_differs, it says lost_differs",
        "403, forbidden, it says forbidden",
        "503, no_leader, use the root token"
    })
    void when_theNodeRefuses_then_itIsOneSentence(int status, String code, String says) {
        Run ended = run("", "takeover --yes --lost a --endpoint " + node(problem(status, code)));
        ended.fails(9);
        assertTrue(ended.err().matches("trivet: no takeover: .*" + says + ".*\n"), ended.err());
        assertEquals(List.of("POST"), methods);
    }

    @Test
    void when_yesComesWithoutNames_then_noneAreShown_butAMajorityIs() {
        Run ended = run("a b c\n", "takeover --yes --endpoint " + node(PLAN));
        assertEquals(
                new Run(2, "", "--yes needs --lost with the names of the lost members\nSee trivet takeover --help\n"),
                ended);
        assertEquals(
                new Run(9, "", "trivet: no takeover: it says majority_answers\n"),
                run("", "takeover --yes --endpoint " + node(problem(409, "majority_answers"))));
        assertFalse(methods.contains("POST"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --planned --voters a --lost b           | --planned loses no member, so it takes no --lost
            --voters a                              | --planned and --voters go together
            --planned                               | --planned and --voters go together
            --planned --voters a,b,a                | --voters names a twice
            --planned --voters a,b,c,d,e,f,g,h,i,j  | a cluster has at most 9 members that vote
            --yes --lost ,                          | --lost names no member
            """)
    void when_theOptionsDoNotFit_then_theCommandLineIsWrong(String options, String sentence) {
        assertEquals(
                new Run(2, "", sentence + "\nSee trivet takeover --help\n"),
                run("", "takeover " + options + " --endpoint " + node(PLAN)));
    }

    @Test
    void when_theFirstEndpointsAreLost_then_theyAreNotWaitedFor() throws Exception {
        String dead = "http://127.0.0.1:" + FreePorts.one();
        String starting = nodes.start(request -> problem(503, "starting"));
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String all = String.join(",", "127.0.0.1:" + silent.getLocalPort(), dead, starting, node(DECIDED));
            assertTimeout(Duration.ofSeconds(9), () -> run("", "takeover --yes --lost a --endpoint " + all))
                    .succeeds();
        }
        assertEquals(
                new Run(9, "", "trivet: no node responds at " + dead + "\n"),
                run("", "takeover --yes --lost a --endpoint " + dead));
    }

    @Test
    void when_theClusterComesFromATakeover_then_statusSaysSo() {
        String shown = run("", "status --endpoint " + node(PLAN)).out();
        assertTrue(
                shown.contains("\nthis cluster comes from a takeover at 2026-01-31T12:00:00Z, after revision 4711,"
                        + " which left out a, b, c\n"),
                shown);
    }

    private static Answer problem(int status, String code) {
        return new Answer(status, "{\"code\":\"" + code + "\",\"detail\":\"it says " + code + "\"}");
    }

    /** A node that gives these answers about the takeover, the last one for ever. It is ready from the second question on. */
    private String node(Answer... answers) {
        Queue<Answer> left = new ArrayDeque<>(List.of(answers));
        return nodes.start(request -> switch (request.getRequestPath()) {
            case "/v1/cluster/takeover" -> {
                methods.add(request.getRequestMethod().toString());
                yield left.size() > 1 ? left.remove() : left.element();
            }
            case "/readyz" -> new Answer(askedIfReady.incrementAndGet() > 1 ? 200 : 503, "");
            default -> STATUS;
        });
    }

    static Run run(String typed, String line) {
        InputStream in = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
        return trivet(in, new ByteArrayOutputStream(), false, line.split(" ", -1));
    }
}
