package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.Database.Batch;

/** Writes rows without the store's encoding. */
final class Rows {
    private Rows() {}

    static void put(Database database, Family family, byte[] key, byte[] value) {
        try (Batch batch = database.batch()) {
            batch.put(family, key, value);
            database.write(batch);
        }
    }
}
