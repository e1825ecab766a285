package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The members and alarms of a cluster, as etcd's API shows them. */
class EtcdMembersTest {
    @AutoClose
    private TestNode node;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder);
    }

    @Test
    void when_aMemberDoesNotVote_then_itIsALearner() throws Exception {
        List<Integer> ports = FreePorts.some(4);
        String member = "{\"id\":\"%s\",\"raft\":\"127.0.0.1:%d\",\"http\":\"127.0.0.1:%d\"%s}";
        add(member.formatted("observing", ports.get(0), ports.get(1), ",\"observer\":true"));
        add(member.formatted("joining", ports.get(2), ports.get(3), ""));

        Map<String, Boolean> learners = new HashMap<>();
        HttpResponse<String> list = node.send("POST", "/v3/cluster/member/list", "{}");
        for (JsonNode one : new ObjectMapper().readTree(list.body()).path("members")) {
            learners.put(one.path("name").asText(), one.path("isLearner").asBoolean());
        }
        assertEquals(3, learners.size(), list.body());
        assertTrue(learners.remove("observing"), list.body());
        assertTrue(learners.remove("joining"), list.body());
        assertFalse(learners.values().iterator().next(), list.body());
    }

    @Test
    void when_anAlarmIsActivated_then_itIsRefused_whileDisarmingSucceeds() throws Exception {
        HttpResponse<String> activated = alarm("ACTIVATE");
        assertEquals(501, activated.statusCode(), activated.body());
        assertTrue(activated.body().contains("raises alarms by itself"), activated.body());
        assertEquals(200, alarm("DEACTIVATE").statusCode());
    }

    private HttpResponse<String> alarm(String action) throws Exception {
        return node.send("POST", "/v3/maintenance/alarm", "{\"action\":\"" + action + "\",\"alarm\":\"NOSPACE\"}");
    }

    private void add(String member) throws Exception {
        Poll.until(() -> node.status("POST", "/v1/cluster/members", member) == 201);
    }
}
