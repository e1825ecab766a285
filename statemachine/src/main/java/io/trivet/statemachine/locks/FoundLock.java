package io.trivet.statemachine.locks;

import io.trivet.statemachine.locks.LockList.Client;
import io.trivet.statemachine.locks.LockList.Kind;
import io.trivet.statemachine.locks.LockList.Lock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the clients of one lock as {@link LockLister} finds them, in any order. Keeps only the first ones in the
 * queue. One thread.
 */
final class FoundLock {
    private final List<Place> places = new ArrayList<>();
    private final byte @Nullable [] ticket;
    private int clients;
    private boolean hasValues;

    private record Place(long number, Client client) {}

    /** @param ticket the holder's ticket; null if it has none */
    FoundLock(byte @Nullable [] ticket) {
        this.ticket = ticket;
    }

    boolean isHeldBy(byte[] other) {
        return Arrays.equals(ticket, other);
    }

    /** @param number the client's position; the one with the lowest holds the lock */
    void add(long number, Client client) {
        clients++;
        hasValues |= client.valueBytes() > 0;
        places.add(new Place(number, client));
        places.sort(Comparator.comparingLong(Place::number));
        if (places.size() > 1 + LockList.MAX_WAITERS) {
            places.remove(places.size() - 1);
        }
    }

    Lock toLock(byte[] name, boolean isQueue) {
        Kind ofQueue = hasValues ? Kind.ETCD_ELECTION : Kind.ETCD_LOCK;
        List<Client> waiters = places.stream().skip(1).map(Place::client).toList();
        return new Lock(isQueue ? ofQueue : Kind.LOCK, name, places.get(0).client(), waiters, clients - 1);
    }
}
