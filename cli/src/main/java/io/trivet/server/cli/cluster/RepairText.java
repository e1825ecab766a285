package io.trivet.server.cli.cluster;

import io.trivet.client.admin.Integrity;
import io.trivet.server.text.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Describes a repair for the command-line tools. Stateless. */
public final class RepairText {
    private RepairText() {}

    /** Returns a phrase that follows the member's name. */
    public static String of(Integrity.Repair repair) {
        return "found damage at " + repair.found().truncatedTo(ChronoUnit.SECONDS) + ", and repaired it in "
                + Durations.format(Duration.between(repair.found(), repair.repaired())) + ": it "
                + repair.action() + ". The damage: " + repair.detail()
                + (repair.aside().isEmpty()
                        ? ""
                        : ". Its old files were moved to " + repair.aside() + " in its data directory");
    }
}
