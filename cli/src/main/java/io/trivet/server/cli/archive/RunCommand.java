package io.trivet.server.cli.archive;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Recipients;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.run.Archiver;
import io.trivet.server.archive.run.ArchiverPolicy;
import io.trivet.server.archive.run.Member;
import io.trivet.server.archive.run.NodeMember;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.systemd.Journal;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ValueType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code trivet archive run}: the archiver. */
@Command(
        name = "run",
        description = {
            "Follows the log of a cluster, and stores it with regular base backups until it is stopped. Each start stores a new base.",
            "It needs a token with the permission backup or operate, if the nodes require tokens."
        })
final class RunCommand extends ClusterCommand {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    @Mixin
    private final BucketOptions target = new BucketOptions();

    @Option(
            names = "--recipient",
            paramLabel = "KEY",
            description = "encrypts for this public key of age-keygen, age1...; may be repeated")
    private List<String> keys = List.of();

    @Option(names = "--unencrypted", description = "stores all keys and values unencrypted")
    private boolean isUnencrypted;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            converter = FlagConverter.Time.class,
            description = "how often new writes are uploaded; by default 10s")
    private Duration interval = Duration.ofSeconds(10);

    @Option(
            names = "--base-every",
            paramLabel = "DURATION",
            description = "how often a base backup is stored, if there are writes; by default 24h")
    private String baseEvery = "24h";

    @Option(
            names = "--keep",
            paramLabel = "DURATION",
            description = "how far back points stay restorable, or forever; by default 7d")
    private String keep = "7d";

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "where base backups are verified, which needs twice the size of the store; by default TMPDIR or /var/tmp")
    private @Nullable Path temporary;

    @Override
    protected void run() throws ArchiveException, ConfigException, IOException {
        Journal.install();
        ArchiverPolicy policy =
                new ArchiverPolicy(recipients(), interval, duration(baseEvery, "--base-every must be"), keep());
        List<Member> members = new ArrayList<>();
        for (URI node : endpoints.all()) {
            members.add(new NodeMember(node, () -> endpoints.connectTo(node)));
        }
        Bucket bucket = target.create();
        Archiver.requireAccess(bucket);
        WorkDirectory work = WorkDirectory.create(temporary == null ? WorkDirectory.defaultParent() : temporary);
        Archiver archiver = new Archiver(members, bucket, work, policy);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(archiver, work), "trivet-stop"));
        archiver.start().join(); // runs until a signal arrives
    }

    private Recipients recipients() {
        if (keys.isEmpty() && !isUnencrypted) {
            throw misuse("give --recipient with the public key that age-keygen prints, or else --unencrypted");
        } else if (!keys.isEmpty() && isUnencrypted) {
            throw misuse("--unencrypted does not go with --recipient");
        }
        try {
            return isUnencrypted ? Recipients.NONE : Recipients.of(keys);
        } catch (IllegalArgumentException e) {
            throw misuse("--recipient: " + e.getMessage());
        }
    }

    private @Nullable Duration keep() {
        return keep.strip().equalsIgnoreCase("forever") ? null : duration(keep, "--keep must be forever, or");
    }

    /** Parses a long duration. It rejects 6m, which may mean months here, and would delete the archive's past. */
    private Duration duration(String text, String demand) {
        Duration duration = ValueType.duration("1s", "36500d").parse(text);
        if (duration == null || text.matches("(?i)[\\d\\s]+m\\s*")) {
            throw misuse(demand + " a duration from 1s to 36500d with a clear unit, such as 7d, 36h or 90min");
        }
        return duration;
    }

    private static void stop(Archiver archiver, WorkDirectory work) {
        try (work) {
            archiver.stop(STOP_TIMEOUT);
        }
    }
}
