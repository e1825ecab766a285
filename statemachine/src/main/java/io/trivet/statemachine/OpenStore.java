package io.trivet.statemachine;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.StoreDisk;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.list.ViewedOrders;
import io.trivet.statemachine.storage.CurrentRecords;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.GarbageCollector;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RowCache;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.TableMerger;
import java.nio.file.Path;

/** An open database with its reader and its applier: the unit that {@link Store} swaps. */
record OpenStore(
        Database database,
        PublishedState published,
        Applier applier,
        Reader reader,
        RangeCounts counts,
        ViewedOrders orders,
        GarbageCollector collector,
        TableMerger merger) {

    /** Creates an empty store, which is on disk when this returns. */
    static void create(Path directory, String clusterId, StoreOptions options) {
        try (Database database = Database.create(directory, options)) {
            clear(database, clusterId);
            database.flush();
        }
    }

    /** Resets a database to an empty store. */
    static void clear(Database database, String clusterId) {
        try (Batch batch = database.batch()) {
            for (Family family : Family.values()) {
                batch.clear(family);
            }
            Meta.initialize(batch, clusterId);
            database.write(batch);
        }
    }

    /**
     * Opens a store.
     *
     * @param rows the row cache, which must hold no rows of another store
     * @throws StoreException when it cannot be read, is of a newer format, or belongs to another cluster
     */
    static OpenStore open(Path directory, String clusterId, StoreOptions options, StoreDisk disk, RowCache rows) {
        Database database = Database.open(directory, options, disk);
        try {
            return of(database, clusterId, options, rows);
        } catch (RuntimeException | Error e) {
            database.close();
            throw e;
        }
    }

    /** Loads the state of an open database. */
    static OpenStore of(Database database, String clusterId, StoreOptions options, RowCache rows) {
        StoreState state = Meta.open(database, clusterId);
        Leases leases = new Leases(database);
        PublishedState published =
                new PublishedState(state, Meta.membership(database), Meta.level(database), leases.time());
        published.publishRare(database);
        CurrentRecords latest = new CurrentRecords(database, rows);
        RangeCounts counts = new RangeCounts();
        ViewedOrders orders = new ViewedOrders();
        Applier applier = new Applier(database, latest, published, leases, index -> {
            counts.invalidateBefore(index);
            orders.invalidateBefore(index);
        });
        applier.finishInterrupted();
        return new OpenStore(
                database,
                published,
                applier,
                new Reader(database, latest, published),
                counts,
                orders,
                new GarbageCollector(database, options),
                new TableMerger(database));
    }

    void checkpoint(Path directory) {
        applier.requireHealthy();
        database.flush();
        database.checkpoint(directory);
    }
}
