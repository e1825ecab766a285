package io.trivet.torture.etcd;

import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Two PostgreSQL servers under Patroni, with one table of orders. Closing it kills them. */
final class PostgresPair implements AutoCloseable {
    private final List<Postgres> servers;
    private int orders;

    private PostgresPair(List<Postgres> servers) {
        this.servers = servers;
    }

    /**
     * Starts both, and waits until one leads and the other follows.
     *
     * @param folder gets their files
     * @param leaders where Patroni keeps who leads
     */
    static PostgresPair start(Path folder, ClientAccess leaders) throws IOException {
        return start(folder, leaders, Duration.ofSeconds(30));
    }

    /** @param ttl of the leader's lock */
    static PostgresPair start(Path folder, ClientAccess leaders, Duration ttl) throws IOException {
        Postgres.handOver(folder);
        List<Integer> ports = FreePorts.some(4);
        PostgresPair pair = new PostgresPair(List.of(
                new Postgres("db1", folder, ports.subList(0, 2), ttl),
                new Postgres("db2", folder, ports.subList(2, 4), ttl)));
        try {
            for (Postgres server : pair.servers) {
                server.configure(leaders);
                server.start();
            }
            pair.await(
                    "one leads and one follows",
                    () -> pair.servers.stream().anyMatch(Postgres::leads)
                            && pair.servers.stream().anyMatch(Postgres::follows));
            pair.leader().execute("create table orders (number int)");
            return pair;
        } catch (IOException | RuntimeException e) {
            pair.close();
            throw e;
        }
    }

    List<Postgres> servers() {
        return servers;
    }

    /** Waits until Patroni tells which server leads: it asks a node each time. */
    Postgres leader() {
        return Poll.untilPresent(
                "a server leads",
                Clusters.PATIENCE,
                () -> servers.stream().filter(Postgres::leads).findFirst());
    }

    Postgres other(Postgres one) {
        return servers.get(1 - servers.indexOf(one));
    }

    /** Writes one more order through the leader, and waits until the follower has it and all before. */
    void order() {
        Postgres leader = leader();
        orders++;
        leader.execute("insert into orders values (" + orders + ")");
        String all = "count(*) = " + orders + " and max(number) = " + orders + " from orders";
        await(other(leader) + " has " + orders + " orders", () -> other(leader).holds(all));
    }

    /** Waits until both Patronis have read and written their state since this moment. */
    void awaitContact() {
        long now = Instant.now().getEpochSecond();
        for (Postgres server : servers) {
            await(
                    server + " reaches a node",
                    () -> server.status().path("dcs_last_seen").asLong() > now);
        }
    }

    /** Waits for a condition; if it never holds, the error has the logs. */
    void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        try {
            Poll.until(what, condition::getAsBoolean);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + "\n" + logs(), e);
        }
        System.out.println("  " + what + " after " + (System.nanoTime() - start) / 1_000_000 + " ms");
    }

    String logs() {
        return servers.stream()
                .map(server -> server + ":\n" + String.join("\n", server.log()))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        servers.forEach(Postgres::kill9);
    }
}
