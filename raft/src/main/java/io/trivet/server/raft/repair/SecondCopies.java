package io.trivet.server.raft.repair;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Repair;
import io.trivet.server.directory.RepairHistory;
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
    public static @Nullable Repair repair(DataDirectory directory, List<Corruption> corruptions) throws IOException {
        if (!corruptions.stream()
                .allMatch(corruption -> corruption.kind() == Kind.IDENTITY || corruption.kind() == Kind.VOTE)) {
            return null;
        }
        RaftMeta.Vote vote = SalvagedData.vote(directory.raft());
        if (vote == null) {
            return null;
        }
        RaftMeta.write(directory.raft(), vote.term(), vote.candidate());
        directory.update(directory.identity());
        Repair repair = new Repair(
                corruptions.get(0),
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                "wrote the file anew from its second copy",
                "");
        RepairHistory.add(directory.raft(), directory.raft(), repair);
        directory.corruptionNote().delete(directory.corruptionNote().read().corruptions());
        return repair;
    }
}
