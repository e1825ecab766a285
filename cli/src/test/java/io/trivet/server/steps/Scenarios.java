package io.trivet.server.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.TrivetException;
import io.trivet.statemachine.command.Level;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What is cut off, and what fails. */
final class Scenarios {
    private Scenarios() {}

    static Scenario named(String name) {
        return switch (name) {
            case "repair" -> new Repair();
            case "download" -> new Download();
            case "service" -> new Service();
            case "takeover" -> new Takeover();
            case "restore" -> new Restore(false);
            case "restore-etcd" -> new Restore(true);
            case "migrate" -> new Migrate();
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static void awaitLevel(Cluster cluster, Member member) throws Exception {
        cluster.await("the level", () -> member.client.status().level() == Level.NEWEST);
    }

    private static void startAlone(Cluster cluster, Member member) throws Exception {
        member.configure("of-" + member.id, member);
        member.start();
        awaitLevel(cluster, member);
    }

    /** Three voters, each with a snapshot and a log after it. Only a and b run later, so the quorum needs a. */
    private abstract static class OfThree implements Scenario {
        @Override
        public void prepare(Cluster cluster) throws Exception {
            for (Member member : cluster.members) {
                member.configure("three", cluster.a, cluster.b, cluster.c);
                member.start(SNAPSHOTS);
            }
            awaitLevel(cluster, cluster.a);
            for (Member member : cluster.members) {
                cluster.writeUntilSnapshot(member);
            }
            cluster.stop();
            cluster.members.forEach(Member::start);
            cluster.write(cluster.a, 3);
            for (Member member : cluster.members) {
                cluster.requireRecords(member);
            }
            cluster.stop();
        }

        @Override
        public void resume(Cluster cluster) throws Exception {
            cluster.b.start();
            cluster.a.start();
            cluster.requireHealthy();
            assertEquals(List.of(), cluster.a.exits);
        }
    }

    /** The node's log is corrupt, and so is a file that its store shares with its snapshot. */
    private static final class Repair extends OfThree {
        @Override
        public void prepare(Cluster cluster) throws Exception {
            super.prepare(cluster);
            corrupt(cluster.a.data().resolve("raft/log"), ".segment", "value of key" + (cluster.records.size() - 3));
            corrupt(cluster.a.data().resolve("raft/snapshot"), ".blob", "value of");
        }

        private static void corrupt(Path directory, String suffix, String text) throws Exception {
            Path file = Trees.list(directory).stream()
                    .filter(path -> path.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text)] ^= 1;
            Files.write(file, bytes);
        }

        @Override
        public void act(Cluster cluster) throws Exception {
            cluster.b.start();
            cluster.await("b", () -> cluster.b.client.status() != null);
            cluster.watch();
            cluster.a.start();
            cluster.await("the repair", () -> {
                if (cluster.mayHaveLostPromises) { // then it needs all other voters
                    cluster.c.start();
                }
                cluster.assertRecords(cluster.a);
                return true;
            });
        }

        @Override
        public void resume(Cluster cluster) throws Exception {
            super.resume(cluster);
            assertNotNull(cluster.a.client.status().members().get(0).integrity().repair(), "no repair is recorded");
        }
    }

    /** The node needs entries that the leader has compacted. */
    private static final class Download extends OfThree {
        @Override
        public void prepare(Cluster cluster) throws Exception {
            super.prepare(cluster);
            cluster.b.start(SNAPSHOTS);
            cluster.c.start();
            // The log is first truncated just after the third snapshot has appeared. The fourth waits for that.
            for (int i = 0; i < 4; i++) {
                cluster.writeUntilSnapshot(cluster.b);
            }
        }

        @Override
        public void act(Cluster cluster) throws Exception {
            long before = cluster.snapshotIndex(cluster.a);
            cluster.a.start();
            cluster.await("a", () -> cluster.a.client.status() != null);
            cluster.watch();
            cluster.b.start();
            cluster.requireRecords(cluster.a);
            assertTrue(cluster.snapshotIndex(cluster.a) > before, "nothing was downloaded");
        }
    }

    /** The node starts, leads, sends b entries from its log files, takes writes and a snapshot, and is checked. */
    private static final class Service extends OfThree {
        /** The torture runs kill nodes in service. */
        @Override
        public boolean isCut() {
            return false;
        }

        @Override
        public void prepare(Cluster cluster) throws Exception {
            super.prepare(cluster);
            cluster.a.start();
            cluster.c.start();
            cluster.write(cluster.a, 4);
        }

        @Override
        public void act(Cluster cluster) throws Exception {
            cluster.b.start();
            cluster.watch();
            cluster.a.start(SNAPSHOTS);
            cluster.requireRecords(cluster.b);
            cluster.writeUntilSnapshot(cluster.a);
            cluster.await("a check", () -> {
                cluster.check();
                return true;
            });
            cluster.requireRecords(cluster.a);
        }
    }

    /** The node is the only survivor. */
    private static final class Takeover extends OfThree {
        @Override
        public void act(Cluster cluster) throws Exception {
            cluster.a.start("raft.election_timeout=200ms");
            cluster.await("a", () -> cluster.a.client.status() != null);
            cluster.watch();
            takeOver(cluster);
        }

        private static void takeOver(Cluster cluster) throws Exception {
            cluster.await("the takeover", () -> cluster.a.client.takeOver(List.of("b", "c")) != null);
            cluster.requireRecords(cluster.a);
        }

        @Override
        public void resume(Cluster cluster) throws Exception {
            cluster.a.start("raft.election_timeout=200ms");
            cluster.await("a", () -> cluster.a.client.status() != null);
            if (cluster.a.client.status().takeover() == null) {
                assertEquals(3, cluster.a.client.status().members().size());
                takeOver(cluster);
            }
            cluster.requireHealthy();
            assertEquals(1, cluster.a.client.status().revision() / 1_000_000_000, "revisions jump once");
            assertEquals(List.of(), cluster.a.exits);
        }
    }

    /** A backup of b, or a snapshot in etcd's format, replaces the node's data. */
    private record Restore(boolean isOfEtcd) implements Scenario {
        private static final Map<String, String> OLD = Map.of("old", "record");

        @Override
        public void prepare(Cluster cluster) throws Exception {
            startAlone(cluster, cluster.a);
            startAlone(cluster, cluster.b);
            OLD.forEach(cluster.a.client::put);
            cluster.write(cluster.b, 6);
            try (OutputStream out = Files.newOutputStream(cluster.a.home().resolve("saved"))) {
                if (isOfEtcd) {
                    saveAsEtcd(cluster.b, out);
                } else {
                    cluster.b.client.backup(out);
                }
            }
        }

        private static void saveAsEtcd(Member member, OutputStream out) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://" + member.http + "/v3/maintenance/snapshot"))
                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                    .build();
            String parts = HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
            for (String part : parts.lines().toList()) {
                out.write(new ObjectMapper().readTree(part).at("/result/blob").binaryValue());
            }
        }

        private static Cluster.Ended restore(Cluster cluster) throws Exception {
            Member a = cluster.a;
            return cluster.run(
                    "restore",
                    a.home().resolve("saved").toString(),
                    "--move-aside",
                    "--config=" + a.config(),
                    "--set=data_dir=" + a.data());
        }

        @Override
        public void act(Cluster cluster) throws Exception {
            cluster.watch();
            if (restore(cluster).code() == 0) {
                cluster.unwatch();
                cluster.a.start();
                cluster.requireRecords(cluster.a);
            }
        }

        /** Between the two states, the node may refuse to start and ask for the restore again. */
        @Override
        public void resume(Cluster cluster) throws Exception {
            Member a = cluster.a;
            a.start();
            cluster.await("a read or a refusal", () -> a.staysDown() || Cluster.read(a) != null);
            Map<String, String> found = a.staysDown() ? OLD : Cluster.read(a);
            assertTrue(a.exits.stream().allMatch(why -> why.contains("was interrupted")), "it does not start");
            if (!found.equals(cluster.records)) {
                assertEquals(OLD, found, "it serves neither the old records nor the new");
                a.kill();
                Cluster.Ended again = restore(cluster);
                assertEquals(0, again.code(), again::text);
                a.start();
            }
            cluster.requireHealthy();
        }
    }

    /** The node copies b through etcd's API. */
    private static final class Migrate implements Scenario {
        @Override
        public void prepare(Cluster cluster) throws Exception {
            startAlone(cluster, cluster.a);
            startAlone(cluster, cluster.b);
            cluster.write(cluster.b, 6);
        }

        private static void start(Cluster cluster) throws Exception {
            cluster.a.start();
            cluster.b.start();
            cluster.requireRecords(cluster.b);
        }

        /** While it refuses writes, it may have any part of the records. */
        private static boolean isFinished(Cluster cluster) {
            try {
                cluster.a.client.delete("absent");
            } catch (TrivetException e) {
                if (e.code().equals("migrating")) {
                    return false;
                }
                throw e;
            }
            return !Cluster.read(cluster.a).isEmpty();
        }

        private static void migrate(Cluster cluster) throws Exception {
            cluster.await(
                    "the migration",
                    () -> isFinished(cluster)
                            || cluster.run(
                                                    "migrate",
                                                    "--from=" + cluster.b.http,
                                                    "--endpoint=" + cluster.a.http,
                                                    "--finish",
                                                    "--quiet-for=1s")
                                            .code()
                                    == 0);
            cluster.requireRecords(cluster.a);
        }

        @Override
        public void act(Cluster cluster) throws Exception {
            start(cluster);
            cluster.await("a read", () -> Cluster.read(cluster.a) != null);
            cluster.watch();
            migrate(cluster);
        }

        @Override
        public void resume(Cluster cluster) throws Exception {
            start(cluster);
            migrate(cluster);
            cluster.requireHealthy();
            assertEquals(List.of(), cluster.a.exits);
        }
    }
}
