package io.trivet.torture.fault.choice;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.client.Http2Clients;
import io.trivet.torture.fault.disk.CorruptLeader;
import io.trivet.torture.fault.disk.DiskFull;
import io.trivet.torture.fault.disk.EmptyDisk;
import io.trivet.torture.fault.disk.FileCorruption;
import io.trivet.torture.fault.disk.LostWrites;
import io.trivet.torture.fault.disk.OlderCopy;
import io.trivet.torture.fault.disk.Replace;
import io.trivet.torture.fault.disk.TwoCorrupt;
import io.trivet.torture.fault.network.LinkFault;
import io.trivet.torture.fault.network.WrongNames;
import io.trivet.torture.fault.operator.LargeDeletion;
import io.trivet.torture.fault.operator.MemberChange;
import io.trivet.torture.fault.operator.OverlappingChanges;
import io.trivet.torture.fault.operator.Quiet;
import io.trivet.torture.fault.process.ClockShift;
import io.trivet.torture.fault.process.Crash;
import io.trivet.torture.fault.process.Pause;
import io.trivet.torture.fault.process.RollingRestart;
import io.trivet.torture.fault.process.SnapshotInstall;
import io.trivet.torture.fault.process.Starvation;
import io.trivet.torture.fault.process.SwitchFault;
import io.trivet.torture.fault.process.Transfer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The requested faults.
 *
 * @param possible those that this machine permits
 * @param notRun the names of the others, each with the reason
 */
public record FaultChoice(List<Fault> possible, Map<String, String> notRun) {

    public static final List<Fault> KNOWN = List.of(
            Crash.KILL,
            Crash.KILL_ALL,
            Crash.POWER_LOSS,
            Pause.FAULT,
            LinkFault.PARTITION,
            LinkFault.ONE_WAY,
            LinkFault.BRIDGE,
            LinkFault.FLAP,
            LinkFault.LOSS,
            LinkFault.SLOW_LINK,
            WrongNames.FAULT,
            Starvation.FAULT,
            RollingRestart.FAULT,
            Transfer.FAULT,
            MemberChange.FAULT,
            OverlappingChanges.FAULT,
            Quiet.FAULT,
            LargeDeletion.FAULT,
            SnapshotInstall.FAULT,
            DiskFull.FAULT,
            SwitchFault.DISK_HANG,
            SwitchFault.HANDOVER,
            Replace.FAULT,
            EmptyDisk.FAULT,
            FileCorruption.BIT_FLIP,
            FileCorruption.BAD_DISK,
            TwoCorrupt.FAULT,
            LostWrites.FAULT,
            CorruptLeader.FAULT,
            OlderCopy.FAULT,
            ClockShift.MINUTES,
            ClockShift.DAYS,
            Http2Clients.FAULT);

    /** The names of all faults. */
    public static List<String> names() {
        return KNOWN.stream().map(Fault::name).toList();
    }

    /** All faults. */
    public static FaultChoice all() {
        return of(KNOWN);
    }

    /**
     * The faults with these names.
     *
     * @throws IllegalArgumentException when a name is unknown; the message lists the names
     */
    public static FaultChoice named(List<String> names) {
        List<Fault> chosen = new ArrayList<>();
        for (String name : names) {
            chosen.add(KNOWN.stream()
                    .filter(fault -> fault.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "there is no fault '" + name + "'; there are " + String.join(",", names()))));
        }
        return of(chosen);
    }

    /** A copy without the large deletion, whose command the last release lacks. */
    public FaultChoice atAHeldLevel() {
        return without(LargeDeletion.FAULT::equals, "the level is held");
    }

    private FaultChoice without(Predicate<Fault> isImpossible, String reason) {
        List<Fault> kept = new ArrayList<>();
        Map<String, String> dropped = new LinkedHashMap<>(notRun);
        for (Fault fault : possible) {
            if (isImpossible.test(fault)) {
                dropped.put(fault.name(), reason);
            } else {
                kept.add(fault);
            }
        }
        return new FaultChoice(kept, dropped);
    }

    /** Changes a cluster so that it can be broken in all of these ways. */
    public ClusterSpec prepare(ClusterSpec spec) {
        ClusterSpec prepared = spec;
        for (Fault fault : possible) {
            prepared = fault.needs().prepare().apply(prepared);
        }
        return prepared;
    }

    private static FaultChoice of(List<Fault> chosen) {
        Map<String, String> notRun = new LinkedHashMap<>();
        chosen.forEach(fault -> fault.needs().missing().get().ifPresent(reason -> notRun.put(fault.name(), reason)));
        List<Fault> possible = chosen.stream()
                .filter(fault -> !notRun.containsKey(fault.name()))
                .distinct()
                .toList();
        return new FaultChoice(possible, notRun);
    }
}
