package io.trivet.statemachine;

import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Migration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Random steps of migrations from etcd, each of which fits the state of a store. */
final class RandomMigration {
    private static final long SOURCE = 77;

    private final Random random;
    private final RandomCommands commands;
    private final Supplier<AccountChange> accounts;

    RandomMigration(Random random, RandomCommands commands, Supplier<AccountChange> accounts) {
        this.random = random;
        this.commands = commands;
        this.accounts = accounts;
    }

    Command next(Store store) {
        return new Command.Migrate(SOURCE, step(store, store.migration()));
    }

    /** @param migration null before it has begun */
    private MigrationStep step(Store store, Migration migration) {
        int kind = random.nextInt(12);
        if (migration == null || kind == 0) {
            return new MigrationStep.Begin(store.revision() + (random.nextBoolean() ? 0 : random.nextInt(20)));
        } else if (migration.source() == Migration.ABORTED) {
            return new MigrationStep.Abort();
        } else if (kind < 3) {
            int ttl = random.nextInt(9);
            return new MigrationStep.SetLeases(List.of(new CopiedLease(1 + random.nextInt(3), ttl, ttl / 2)));
        } else if (migration.nextKey() != null) {
            return kind == 3 ? new MigrationStep.Abort() : copy(store, migration);
        } else if (kind < 6 && store.revision() == store.compactedRevision()) {
            return recall(store);
        } else if (kind < 9) {
            return new MigrationStep.Follow(List.of(change(store, commands.randomKey())));
        }
        return random.nextBoolean()
                ? new MigrationStep.Abort()
                : new MigrationStep.Finish(
                        store.revision(), store.accounts().hasUsersOrRoles() ? List.of() : List.of(accounts.get()));
    }

    private MigrationStep copy(Store store, Migration migration) {
        long revision = store.revision() + random.nextInt(2);
        List<CopiedRecord> records = new ArrayList<>();
        records.add(new CopiedRecord(commands.randomKey(), revision, revision, 1, lease(), commands.value()));
        records.add(CopiedRecord.deletion(MixedLog.oneOfManyKeys(random.nextInt(MixedLog.MANY_KEYS)), revision));
        for (int i = 0; store.keys() < MixedLog.MANY_KEYS / 2 && i < MixedLog.MANY_KEYS; i++) {
            records.add(new CopiedRecord(MixedLog.oneOfManyKeys(i), 1, 1, 1, 0, new byte[1]));
        }
        return new MigrationStep.Copy(
                new Position(store.revision(), migration.nextKey()),
                new Position(revision, random.nextInt(3) == 0 ? commands.randomKey() : null),
                records);
    }

    private static MigrationStep recall(Store store) {
        List<byte[]> changed = TestLog.KEYS.stream()
                .filter(key -> {
                    KeyRecord record = store.read(key).record();
                    return record != null && record.modRevision() == store.revision();
                })
                .toList();
        return new MigrationStep.Recall(store.revision(), changed);
    }

    private CopiedRecord change(Store store, byte[] key) {
        long revision = store.revision() + 1;
        KeyRecord old = store.read(key).record();
        if (old == null) {
            return new CopiedRecord(key, revision, revision, 1, lease(), commands.value());
        }
        return random.nextBoolean()
                ? CopiedRecord.deletion(key, revision)
                : new CopiedRecord(key, old.createRevision(), revision, old.version() + 1, lease(), commands.value());
    }

    private long lease() {
        return random.nextBoolean() ? 0 : random.nextInt(4);
    }
}
