package io.trivet.server.raft.repair;

import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Repair;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides what a node does about corruption: the second phase of a start. Pure functions. {@link RepairPlan} decides
 * what a repair must copy.
 *
 * @param root the data directory, for messages
 * @param isAlone whether the node knows no other member
 */
public record RepairRules(NodeIdentity identity, NodeConfig.Storage settings, Path root, boolean isAlone) {
    public enum Decision {
        /** Nothing is wrong, or the node is no member yet. */
        CONTINUE,
        /** Repairs are off. Checksums keep the node from using the corrupt file. */
        CONTINUE_UNREPAIRED,
        REPAIR
    }

    /**
     * @param history the node's earlier repairs. A repair counts even if the clock was set back since
     * @throws Refusal when the node must stay down
     */
    public Decision decide(List<Corruption> corruptions, List<Repair> history, Instant now) {
        if (identity.incarnation() != null) {
            corruptions.stream()
                    .filter(corruption -> !corruption.kind().isOfFile())
                    .forEach(this::requireRepairable);
        }
        if (corruptions.isEmpty() || identity.state() != NodeIdentity.State.MEMBER) {
            return Decision.CONTINUE;
        } else if (!settings.repairs()) {
            return Decision.CONTINUE_UNREPAIRED;
        }
        long recent = history.stream()
                .filter(repair -> Duration.between(repair.repaired(), now).abs().toDays() == 0)
                .count();
        if (recent >= settings.maxRepairsPerDay()) {
            throw Reason.NOT_REPAIRED.because(corruptions.get(0).detail() + ". " + identity.nodeId()
                    + " stays down, as it has repaired itself " + recent
                    + " times within 24 hours (storage.max_repairs_per_day): its disk is bad, or its memory. Check both. Then "
                    + replacement());
        }
        return Decision.REPAIR;
    }

    /**
     * Refuses to start if a corruption that no checksum shows cannot be repaired, as the node would pass for intact. A
     * refused start leaves the evidence for the next one.
     */
    private void requireRepairable(Corruption corruption) {
        if (isAlone) {
            throw Reason.NOT_REPAIRED.because(corruption.detail() + ". " + identity.nodeId()
                    + " cannot repair itself without another member, and stays down. To go on, " + salvage());
        } else if (identity.state() == NodeIdentity.State.TAKING_OVER) {
            throw notDuringTakeover(corruption);
        } else if (!settings.repairs()) {
            throw Reason.NOT_REPAIRED.because(repairIsOff(corruption));
        }
    }

    public Refusal notDuringTakeover(Corruption corruption) {
        return Reason.NOT_REPAIRED.because(corruption.detail() + ". " + identity.nodeId()
                + " cannot repair itself in the middle of a takeover" + advice());
    }

    public String repairIsOff(Corruption corruption) {
        return corruption.detail() + ". storage.repair is off: turn it on, or " + replacement();
    }

    public String advice() {
        return ". Start all members. If the others have a leader, you may instead stop this node, " + replacement()
                + ". If they cannot have one, stop this node and run " + Installation.command("takeover")
                + " on another."
                + " If no other is intact, stop all nodes, " + salvage();
    }

    /** The advice to salvage the data. */
    public String salvage() {
        return "save what is left with " + Installation.command("snapshot save FILE --salvage --data-dir ") + root
                + ", and restore that or a newer backup, as the node's user: "
                + Installation.command("restore FILE --config CONFIG")
                + " --move-aside (" + Installation.file("docs/repair.md") + ")";
    }

    private String replacement() {
        return isAlone
                ? salvage()
                : "move " + root + " away, run " + Installation.command("member replace " + identity.nodeId())
                        + " --wait 0 --endpoint ANOTHER_MEMBER, and start the node";
    }
}
