package io.trivet.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.flow.Pool.Account;
import io.trivet.server.flow.Pool.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PoolTest {
    private static final int SMALL = 10;

    /** 700 beside the reserve. */
    private final Pool pool = new Pool(() -> 800, SMALL);

    private final Account first = pool.new Account();
    private final Account second = pool.new Account();
    private final List<String> granted = new ArrayList<>();

    @Test
    void when_anAccountIsAlone_then_itMayFillAllButTheReserve() {
        assertEquals(7, fill(first, 100).size());
    }

    @Test
    void when_anotherAccountHasAsked_then_oneLeavesAsMuchFreeAsItHolds() {
        List<Reservation> held = fill(first, 100);
        for (int i = 0; i < 10; i++) {
            queue(first, 100, "first");
        }
        Reservation other = queue(second, 100, "second");
        held.get(0).close();
        assertEquals(List.of("second"), granted);

        other.close();
        held.subList(1, 7).forEach(Reservation::close);
        assertEquals(400, pool.used());
        assertNotNull(second.tryReserve(300));
    }

    @Test
    void when_largeOnesWait_then_smallOnesPass_alsoOfTheSameAccount() {
        fill(first, 100);
        queue(first, 100, "large");

        assertEquals(5, fill(first, SMALL).size(), "half of the reserve");
        assertEquals(2, fill(second, SMALL).size());
        assertNull(second.tryReserve(SMALL + 1));
        assertEquals(List.of(), granted);
    }

    @Test
    void when_manyAccountsWaitForMuch_then_oneThatNeedsLessIsFirst() {
        fill(first, 300);
        for (int i = 0; i < 20; i++) {
            queue(pool.new Account(), 300, "much");
        }

        queue(second, 50, "less");

        assertEquals(List.of("less"), granted);
    }

    @Test
    void when_shorterOnesKeepComing_then_aLongOneGetsItsTurn() {
        Reservation last = first.take(50);
        Reservation whole = queue(second, 700, "whole");
        for (int passed = 0; !whole.isHeld(); passed++) {
            assertTrue(passed < 30, "too many have passed");
            Reservation next = queue(pool.new Account(), 50, "shorter");
            last.close();
            last = next;
        }
    }

    @Test
    void when_oneWaitsForSlowHolders_then_othersUseWhatIsFree_forAsLongAsItTakes() {
        List<Reservation> slow =
                Stream.generate(() -> pool.new Account().take(200)).limit(3).toList();
        Reservation fourth = queue(first, 200, "fourth");
        for (int i = 0; i < 100; i++) {
            Reservation passing = queue(second, 50, "passing");
            assertTrue(passing.isHeld());
            passing.close();
        }

        Reservation fills = pool.new Account().tryReserve(100);
        Reservation next = queue(second, 50, "next");
        assertNotNull(fills);
        assertFalse(next.isHeld());
        fills.close();
        assertTrue(next.isHeld());

        slow.get(0).close();
        assertTrue(fourth.isHeld());
    }

    @Test
    void when_othersPassAndStay_then_theyLeaveRoomForTheOneWhoseTurnItIs() {
        Reservation earlier = first.take(250);
        Reservation waiting = queue(second, 500, "waiting");
        for (int i = 0; i < 100; i++) { // until its turn has come
            queue(pool.new Account(), 50, "short").close();
        }
        for (int i = 0; i < 9; i++) {
            queue(pool.new Account(), 50, "stays");
        }
        assertEquals(450, pool.used());

        earlier.close();

        assertTrue(waiting.isHeld());
    }

    @Test
    void when_aReservationIsAboveTheLimit_then_itIsTheOnlyLargeOne() {
        Reservation large = first.take(100);
        Reservation huge = queue(second, 5_000, "huge");
        assertFalse(huge.isHeld());

        large.close();

        assertTrue(huge.isHeld());
        assertNull(first.tryReserve(100));
        assertNotNull(first.tryReserve(SMALL));
    }

    @Test
    void when_othersHaveTurnedOutLarger_then_aReservationIsNotCovered() {
        List<Reservation> held = fill(first, 100);
        held.get(0).resize(200);
        assertFalse(held.get(1).isCovered());

        held.get(2).close();
        assertTrue(held.get(1).isCovered());
    }

    @Test
    void when_onlyItsOwnWait_then_anAccountHoldsUpNobody() {
        fill(first, 100);
        queue(first, 100, "own");
        assertFalse(first.holdsUpOthers());

        queue(second, 100, "other");
        assertTrue(first.holdsUpOthers());
        assertFalse(second.holdsUpOthers());
    }

    private Reservation queue(Account account, long bytes, String name) {
        return account.reserve(bytes, held -> granted.add(name));
    }

    private static List<Reservation> fill(Account account, long bytes) {
        return Stream.generate(() -> account.tryReserve(bytes))
                .takeWhile(held -> held != null)
                .toList();
    }
}
