package io.trivet.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.flow.Pool.Account;
import io.trivet.server.flow.Pool.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Clients of many sizes keep a pool overloaded. The sum stays within the limit, every waiter gets its turn, and all is given back. */
class PoolModelTest {
    private static final int LIMIT = 8_000;
    private static final int COMMON = 7_000;
    private static final int SMALL = 100;
    private static final int STEPS = 60_000;

    /** A holder has a step about every 40, and ends at every other. No client waits for so many rounds of all others. */
    private static final int LONGEST_WAIT = STEPS / 3;

    @Test
    void when_clientsComeAndGoAtRandom_then_theRulesHold() {
        long seed = Long.getLong("trivet.seed", System.nanoTime());
        Random seeds = new Random(seed);
        try {
            for (int i = 0; i < 5; i++) {
                new Run(new Random(seeds.nextLong())).run();
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("replay with -Dtrivet.seed=" + seed, e);
        }
    }

    private static final class Run {
        private final Pool pool = new Pool(() -> LIMIT, SMALL);
        private final List<Client> clients = new ArrayList<>();
        private final Random random;
        private int step;

        Run(Random random) {
            this.random = random;
            List<Account> accounts = Stream.generate(() -> pool.new Account())
                    .limit(1 + random.nextInt(12))
                    .toList();
            for (int i = 0; i < 40; i++) {
                int most =
                        i == 0 ? 2 * LIMIT : List.of(SMALL, SMALL, 1_000, 4_000).get(random.nextInt(4));
                clients.add(new Client(accounts.get(random.nextInt(accounts.size())), most, random.nextInt(4) == 0));
            }
        }

        void run() {
            for (; step < STEPS; step++) {
                clients.get(random.nextInt(clients.size())).act();
                check();
            }
            while (clients.stream().anyMatch(Client::holds)) {
                clients.stream().filter(Client::holds).forEach(Client::leave);
                check();
            }
            assertFalse(pool.hasWaiting());
            assertEquals(0, pool.used());
            assertTrue(clients.stream().allMatch(client -> client.account.isEmpty()));
        }

        private void check() {
            long sum = 0;
            long aboveLimit = 0;
            long shrunk = 0;
            int large = 0;
            for (Client client : clients) {
                long held = client.holds() ? client.bytes : 0;
                sum += held;
                aboveLimit += held > COMMON ? held : 0;
                client.wasAboveLimit = client.holds() && (client.wasAboveLimit || held > COMMON);
                shrunk += client.wasAboveLimit && held <= COMMON ? held : 0;
                large += held > SMALL ? 1 : 0;
                assertEquals(client.holds(), client.reservation != null && client.reservation.isHeld());
                assertTrue(
                        client.reservation == null || client.holds() || step - client.since < LONGEST_WAIT, "starved");
            }
            assertEquals(sum, pool.used());
            // One that was granted above the limit may shrink to just below it, while small ones hold the rest.
            assertTrue(sum - aboveLimit - (large <= 1 ? shrunk : 0) <= LIMIT, "above the limit");
            assertTrue(aboveLimit == 0 || large == 1, "one above the limit is not alone");
            assertTrue(sum > 0 || !pool.hasWaiting(), "somebody waits for an empty pool");
        }

        /** Has one reservation at a time. */
        private final class Client {
            final Account account;
            final int most;
            final boolean cancels;

            @Nullable Reservation reservation;

            long bytes;
            boolean isGranted;
            boolean wasAboveLimit;
            int since;

            Client(Account account, int most, boolean cancels) {
                this.account = account;
                this.most = most;
                this.cancels = cancels;
            }

            boolean holds() {
                return reservation != null && isGranted;
            }

            void act() {
                if (reservation == null) {
                    ask();
                } else if (isGranted ? random.nextBoolean() : cancels) {
                    leave();
                } else if (isGranted) {
                    resize(reservation, 1 + random.nextInt(most));
                }
            }

            private void ask() {
                bytes = 1L + random.nextInt(most);
                since = step;
                if (random.nextInt(4) == 0) {
                    boolean hasRoom = account.hasRoom(bytes);
                    reservation = account.tryReserve(bytes);
                    isGranted = reservation != null;
                    assertEquals(hasRoom, isGranted);
                } else {
                    reservation = account.reserve(bytes, held -> {
                        assertFalse(isGranted, "granted twice");
                        isGranted = true;
                    });
                }
            }

            private void resize(Reservation held, long size) {
                if (size < bytes) {
                    held.resize(size);
                    bytes = size;
                } else if (held.tryGrow(size)) {
                    bytes = size;
                }
            }

            void leave() {
                if (reservation != null) {
                    reservation.close();
                    reservation.close();
                }
                reservation = null;
                isGranted = false;
            }
        }
    }
}
