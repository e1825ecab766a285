package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.PlayedNodes.Answer;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code trivet member sync} makes of its files, and of rare responses. The nodes are played. */
class MemberSyncCommandTest {
    private static final String SURPLUS = ",{'id':'b','raft':'b:1','role':'follower','votes':true}";
    private static final Answer OK = new Answer(200, "{}");

    private final PlayedNodes nodes = new PlayedNodes();
    private final Queue<Answer> script = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final String leader = nodes.start(exchange -> {
        requests.add(exchange.getRequestMethod().toString());
        return script.remove();
    });
    private final String member =
            "{id: a, raft: 'a:1', http: '" + URI.create(leader).getAuthority() + "'}";
    private String config = "cluster_id: c\nmembers: [" + member + "]";

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void when_aChangeIsUnderWayOrItsOutcomeUnknown_then_itGoesOnUntilTheLeaderConfirms() throws IOException {
        Answer busy = problem(409, "change_under_way");
        script.addAll(List.of(
                status(SURPLUS),
                busy,
                status(SURPLUS),
                problem(504, "unknown"),
                status(""),
                busy,
                status(""),
                OK,
                status("")));

        sync(0, "remove b\nwaiting: change_under_way\nwaiting: unknown\nin sync");

        assertEquals("GET DELETE GET DELETE GET PUT GET PUT GET", String.join(" ", requests));
    }

    @Test
    void when_aFollowerIsOutOfDate_then_aDryRunHasTheLeadersMembers() throws IOException {
        script.add(status(SURPLUS));

        sync(0, "would remove b", "--dry-run", "--endpoint", nodes.start(exchange -> status("")));

        assertEquals(List.of("GET"), requests);
    }

    @Test
    void when_theTokenIsRefusedMidway_then_itWaitsForAnother_butNotAtTheStart() throws IOException {
        Answer refused = problem(401, "unauthenticated");
        script.addAll(List.of(status(SURPLUS), refused, status(SURPLUS), OK, status(""), OK, status("")));
        sync(0, "waiting: unauthenticated\nin sync");

        script.add(refused);
        sync(ExitCode.CLUSTER.code(), "not in sync: unauthenticated");
    }

    @Test
    void when_anObserverIsListedAsAVoter_then_onlyPromoteLetsItVote() throws IOException {
        String observer = ",{'id':'b','raft':'b:1','http':'b:2','role':'observer','observer':true,'applied_index':1}";
        config = "cluster_id: c\nmembers: [" + member + ", {id: b, raft: 'b:1', http: 'b:2'}]";
        script.addAll(Collections.nCopies(4, status(observer)));

        sync(ExitCode.CLUSTER.code(), "b is an observer, but the configuration lists it as a voter", "--dry-run");
        sync(ExitCode.CLUSTER.code(), "\"observer: true\" there, and to let it vote, add --promote");
        sync(0, "would promote b", "--promote", "--dry-run");
        config = config.replace("id: b,", "id: b, observer: true,");
        sync(0, "in sync: the voters are a\n", "--promote", "--dry-run");

        assertEquals(Collections.nCopies(4, "GET"), requests);
    }

    @Test
    void when_theTokenLacksOperate_then_itFailsAtOnce() throws IOException {
        script.addAll(List.of(status(SURPLUS), problem(403, "forbidden")));

        sync(ExitCode.CLUSTER.code(), "not in sync: forbidden");
    }

    @Test
    void when_thePreviousFileIsMissingOrHasTheSameMembers_then_noRequestIsSent() throws IOException {
        Path previous = folder.resolve("previous.yaml");
        sync(0, "there is no", "--previous", previous.toString());
        Files.writeString(previous, "of_a_newer_release: 1\nmembers: [{id: a, raft: 'a:1', http: 'a:2'}]");
        sync(0, "the same members", "--previous", previous.toString(), "--prepare");
        Files.writeString(previous, config);
        sync(0, "the same members", "--previous", previous.toString());

        assertEquals(List.of(), requests);
    }

    @Test
    void when_theFileHasNoConsistentMembers_then_noRequestIsSent() throws IOException {
        for (String wrong : List.of("node_id: a", "members: []", "members: [" + member + ", " + member + "]")) {
            config = wrong;
            sync(ExitCode.CONFIGURATION.code(), "members", "--endpoint", leader);
        }

        assertEquals(List.of(), requests);
    }

    private Answer status(String others) {
        String json = "{'cluster_id':'c','leader':'a','level':9,'members':[{'id':'a','raft':'a:1','http':'"
                + URI.create(leader).getAuthority() + "','role':'leader','votes':true,'applied_index':1}" + others
                + "]}";
        return new Answer(200, json.replace('\'', '"'));
    }

    private static Answer problem(int status, String code) {
        return new Answer(status, "{\"code\":\"" + code + "\",\"detail\":\"" + code + "\"}");
    }

    private void sync(int code, String text, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("trivet.yaml"), config);
        String[] line = Stream.concat(
                        Stream.of("member", "sync", "--wait", "30s", "--config", file.toString()), Stream.of(options))
                .toArray(String[]::new);
        trivet(line).expect(code, text);
    }
}
