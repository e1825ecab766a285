package io.trivet.server.raft.repair;

import io.trivet.server.folder.Damage;
import io.trivet.server.folder.Damage.Kind;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.Repair;
import io.trivet.server.folder.RepairHistory;
import io.trivet.server.raft.storage.RaftMeta;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repairs {@code node.json} and the vote from their second copies. Stateless. */
public final class SecondCopies {
    private SecondCopies() {}

    /** Returns null, and changes nothing, when there is other corruption, or both copies of the vote are lost. */
    public static @Nullable Repair repair(DataFolder folder, List<Damage> damages) throws IOException {
        if (!damages.stream().allMatch(damage -> damage.kind() == Kind.IDENTITY || damage.kind() == Kind.VOTE)) {
            return null;
        }
        RaftMeta.Vote vote = Remains.vote(folder.raft());
        if (vote == null) {
            return null;
        }
        RaftMeta.write(folder.raft(), vote.term(), vote.candidate());
        folder.update(folder.identity());
        Repair repair = new Repair(
                damages.get(0),
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                "wrote the file anew from its second copy",
                "");
        RepairHistory.add(folder.raft(), folder.raft(), repair);
        folder.damage().delete(folder.damage().read().damages());
        return repair;
    }
}
