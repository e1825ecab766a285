package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Backups;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.InProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users with random roles may do the same in a real etcd, and after {@code migrate} or {@code restore}. */
@Tag("release:etcd")
class EtcdPermissionsIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** In their order. They are few, so that ranges overlap and touch. */
    private static final List<String> KEYS = List.of("\0", "\0\0", "a", "a\0", "b", "c", "\u00FF");

    private static final List<String> TYPES = List.of("READ", "WRITE", "READWRITE");
    private static final List<String> USERS = List.of("ann", "bob", "admin");
    private static final int ROLES = 12;
    private static final int ROUNDS = 8;

    private final long seed =
            Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));

    @TempDir
    private Path folder;

    private record Response(int statusCode, String body) {}

    /** A client of the gateway; without a user if the token is empty. */
    private record Client(URI address, String token) {
        Response send(String path, Map<String, ?> body) throws IOException {
            HttpURLConnection call =
                    (HttpURLConnection) address.resolve("/v3/" + path).toURL().openConnection();
            call.setReadTimeout((int) Clusters.PATIENCE.toMillis());
            call.setDoOutput(true);
            call.setRequestProperty("Content-Type", "application/json");
            if (!token.isEmpty()) {
                call.setRequestProperty("Authorization", token);
            }
            try (OutputStream out = call.getOutputStream()) {
                out.write(JSON.writeValueAsBytes(body));
            }
            try (InputStream in = call.getResponseCode() == 200 ? call.getInputStream() : call.getErrorStream()) {
                return new Response(call.getResponseCode(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }

        String call(String path, Map<String, ?> body) throws IOException {
            Response response = send(path, body);
            assertEquals(200, response.statusCode(), path + body + response.body());
            return response.body();
        }

        boolean may(String path, Map<String, ?> body) throws IOException {
            Response response = send(path, body);
            assertTrue(
                    response.statusCode() == 200 || response.body().contains("permission denied"),
                    path + body + response.body());
            return response.statusCode() == 200;
        }

        Client as(String user) throws IOException {
            String response = call("auth/authenticate", Map.of("name", user, "password", user));
            return new Client(address, JSON.readTree(response).path("token").asText());
        }
    }

    @Test
    void when_randomRolesMove_then_eachUserMayDoWhatItCouldInEtcd() throws Exception {
        try (Etcd etcd = Etcd.start(folder);
                TrivetCluster cluster = InProcess.cluster(1).start()) {
            TrivetNode node = cluster.nodes().get(0);
            URI trivet = URI.create(node.endpoint());
            Client open = new Client(etcd.address(), "");
            List<String> emptyRanges = addAccounts(open);
            Tool migrated = Tool.of(
                            "bin/trivet",
                            "migrate",
                            "--finish",
                            "--quiet-for=1s",
                            "--from=" + etcd.address(),
                            "--from-user=root:root",
                            "--allow-open",
                            "--endpoint=" + trivet)
                    .checked();
            open.as("root").call("auth/user/add", Map.of("name", "api", "options", Map.of("no_password", true)));
            Path snapshot = folder.resolve("snapshot.db");
            Etcd.etcdctl(etcd.address(), "snapshot", "save", snapshot.toString(), "--user=root:root");
            Set<String> before = allowed(etcd.address());
            requireSame(before, allowed(trivet));

            node.stop();
            Tool restored = Backups.restore(snapshot, node.configFile(), "--move-aside", "--tokens=keep")
                    .checked();
            cluster.start();
            requireSame(before, allowed(trivet));
            for (URI address : List.of(etcd.address(), trivet)) {
                Response login =
                        new Client(address, "").send("auth/authenticate", Map.of("name", "api", "password", ""));
                assertTrue(login.statusCode() != 200, login.body());
            }
            for (Tool move : List.of(migrated, restored)) {
                assertEquals(
                        emptyRanges,
                        move.messages()
                                .lines()
                                .filter(line -> line.contains("allows nothing in etcd"))
                                .map(line -> line.replaceAll("[^']*'([^']*)'.*", "$1"))
                                .distinct()
                                .toList(),
                        "seed " + seed);
            }
        }
    }

    @Test
    void when_theFileOfARunningMemberIsRead_then_thatIsNamedAsTheCause() throws IOException {
        try (Etcd etcd = Etcd.start(folder)) {
            String[] inspect = {"snapshot", "inspect", folder + "/etcd/member/snap/db"};
            Tool refused = Tool.project(Clusters.PATIENCE, "bin/trivet", inspect);
            assertTrue(
                    refused.exitCode() != 0 && refused.messages().contains("belongs to a running etcd"),
                    refused::toString);
            etcd.kill9();
            Tool.project(Clusters.PATIENCE, "bin/trivet", inspect).checked();
        }
    }

    private void requireSame(Set<String> before, Set<String> after) {
        assertEquals(List.of(), without(after, before), "allowed only after the move, seed " + seed);
        assertEquals(List.of(), without(before, after), "allowed only before the move, seed " + seed);
    }

    private static List<String> without(Set<String> all, Set<String> others) {
        return all.stream().filter(one -> !others.contains(one)).limit(5).toList();
    }

    private static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** A key, or now and then none. */
    private static String bound(Random random) {
        return random.nextInt(5) == 0 ? "" : KEYS.get(random.nextInt(KEYS.size()));
    }

    private static String role(int number) {
        return "role" + (char) ('a' + number);
    }

    /** Returns the roles with a range that has no key. Newer versions of etcd refuse one. */
    private List<String> addAccounts(Client etcd) throws Exception {
        Random random = new Random(seed);
        Set<String> emptyRanges = new TreeSet<>();
        for (int i = 0; i <= ROLES; i++) {
            String role = i == ROLES ? "root" : role(i);
            etcd.call("auth/role/add", Map.of("name", role));
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                String key = i == 0 ? "" : bound(random);
                String end = i == 0 ? "\0" : bound(random);
                Map<String, String> permission =
                        Map.of("permType", TYPES.get(random.nextInt(3)), "key", base64(key), "range_end", base64(end));
                Response granted = etcd.send("auth/role/grant", Map.of("name", role, "perm", permission));
                if (key.isEmpty() || (!end.isEmpty() && !end.equals("\0") && end.compareTo(key) <= 0)) {
                    if (granted.statusCode() == 200) {
                        emptyRanges.add(role);
                    }
                } else {
                    assertEquals(200, granted.statusCode(), granted.body());
                }
            }
        }
        for (String user : List.of("root", "admin", "ann", "bob", "probe")) {
            etcd.call("auth/user/add", Map.of("name", user, "password", user));
        }
        for (String user : List.of("root", "admin")) {
            etcd.call("auth/user/grant", Map.of("user", user, "role", "root"));
        }
        etcd.call("auth/user/grant", Map.of("user", "ann", "role", role(0)));
        for (String role : someRoles(random)) {
            etcd.call("auth/user/grant", Map.of("user", "bob", "role", role));
        }
        etcd.call("auth/enable", Map.of());
        return List.copyOf(emptyRanges);
    }

    private static List<String> someRoles(Random random) {
        return random.ints(1 + random.nextInt(4), 0, ROLES)
                .distinct()
                .mapToObj(EtcdPermissionsIT::role)
                .toList();
    }

    /** A first login is slow, so one user tries most combinations of roles. */
    private Set<String> allowed(URI address) throws Exception {
        Client open = new Client(address, "");
        Set<String> allowed = new TreeSet<>();
        for (String user : USERS) {
            calls(open.as(user)).forEach(call -> allowed.add(user + " " + call));
        }
        Client root = open.as("root");
        Client probe = open.as("probe");
        Random random = new Random(seed + 1);
        for (int round = 0; round < ROUNDS; round++) {
            List<String> roles = someRoles(random);
            for (String role : roles) {
                root.call("auth/user/grant", Map.of("user", "probe", "role", role));
            }
            calls(probe).forEach(call -> allowed.add(roles + " " + call));
            for (String role : roles) {
                root.call("auth/user/revoke", Map.of("name", "probe", "role", role));
            }
        }
        return allowed;
    }

    /** Those that succeed. */
    private static List<String> calls(Client client) throws Exception {
        List<Map.Entry<String, Map<String, ?>>> calls = new ArrayList<>();
        for (String path : List.of("auth/user/list", "auth/role/list", "maintenance/defragment")) {
            calls.add(Map.entry(path, Map.of()));
        }
        for (int i = 0; i < KEYS.size(); i++) {
            String key = base64(KEYS.get(i));
            calls.add(Map.entry("kv/put", Map.of("key", key)));
            calls.add(Map.entry("kv/put", Map.of("key", key, "prev_kv", true)));
            calls.add(Map.entry("kv/txn", Map.of("compare", List.of(Map.of("key", key)))));
            List<String> ends = new ArrayList<>(List.of("", "\0"));
            ends.addAll(KEYS.subList(i + 1, KEYS.size()));
            for (String end : ends) {
                calls.add(Map.entry("kv/range", Map.of("key", key, "range_end", base64(end))));
            }
            for (String end : ends.subList(1, Math.min(3, ends.size()))) {
                calls.add(Map.entry("kv/deleterange", Map.of("key", key, "range_end", base64(end))));
            }
        }
        List<String> succeeded = new ArrayList<>();
        for (Map.Entry<String, Map<String, ?>> call : calls) {
            if (client.may(call.getKey(), call.getValue())) {
                succeeded.add(call.toString());
            }
        }
        return succeeded;
    }
}
