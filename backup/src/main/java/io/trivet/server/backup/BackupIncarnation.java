package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.directory.Takeover;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Meta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The evidence in a backup of which cluster incarnation it is from. No backup has the incarnation's ID, but the store
 * in it lists the random instance of every data directory that is or was a member. That list only grows, and a cluster
 * that is formed anew or restored begins with other instances. A takeover keeps the list; it removes members and raises
 * the revision.
 *
 * @param members empty in the first moments of a cluster, before its leader has written them
 * @param revision the backup's revision
 */
public record BackupIncarnation(Membership members, long revision) {
    /** Reads a backup by extracting it in its own directory, which also verifies its digests. */
    static BackupIncarnation read(Path backup) throws BackupException {
        try (PartFile part = DirectoryTarget.newPart(Disk.parent(backup))) {
            Path extracted = part.work();
            BackupFile file = BackupFile.extract(backup, extracted, bytes -> {}, name -> {});
            try (Database store = Database.openToRead(extracted, StoppedNode.STORE)) {
                return new BackupIncarnation(
                        Meta.membership(store), file.manifest().revision());
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot extract " + backup, e);
        } catch (StoreException e) {
            throw Kind.NOT_A_BACKUP.because(e);
        }
    }

    boolean isKnown() {
        return !instances().isEmpty();
    }

    /** Whether this is the same incarnation as that of another backup, at the same or a later revision. False when that is not known. */
    boolean continues(BackupIncarnation earlier) {
        boolean mayHaveTakenOver = revision - earlier.revision >= Takeover.MIN_BUMP
                && !members.removed().equals(earlier.members.removed());
        return earlier.isKnown()
                && instances().containsAll(earlier.instances())
                && revision >= earlier.revision
                && !mayHaveTakenOver;
    }

    private Set<String> instances() {
        return Stream.concat(members.members().stream().map(Member::instance), members.removed().stream())
                .filter(instance -> !instance.isEmpty())
                .collect(Collectors.toSet());
    }
}
