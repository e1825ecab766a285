package io.trivet.server.cli.archive;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.replay.ArchiveView;
import io.trivet.server.archive.replay.Catalog;
import io.trivet.server.archive.replay.Gap;
import io.trivet.server.archive.replay.Points;
import io.trivet.server.archive.replay.TimelineChoice;
import io.trivet.server.cli.options.Times;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.http.message.Json;
import io.trivet.server.text.Sizes;
import java.time.Instant;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code trivet archive list}. */
@Command(
        name = "list",
        description =
                "Shows the timelines of an archive, what can be restored, and the gaps and forks. It needs no key.")
final class ListCommand extends ToolCommand {
    @Mixin
    private final BucketOptions location = new BucketOptions();

    @Option(names = "--json", description = "prints JSON")
    private boolean isJson;

    @Override
    protected void run() throws ArchiveException, BucketException {
        Catalog catalog;
        try (Bucket bucket = location.open()) {
            catalog = ArchiveView.read(TimelineChoice.NONE, shown -> Catalog.read(bucket, shown))
                    .catalog();
        }
        if (isJson) {
            ObjectNode json = Json.object();
            ArrayNode all = json.putArray("timelines");
            catalog.whole().forEach(timeline -> describe(catalog, timeline, all.addObject()));
            print(json.toPrettyString());
        } else {
            catalog.whole().forEach(timeline -> describe(catalog, timeline));
        }
    }

    private void describe(Catalog catalog, Timeline timeline) {
        int bases = timeline.bases().size();
        printf(
                "timeline %s: %s, %d %s, last write %s%n",
                timeline.id(),
                Sizes.format(timeline.bytes()),
                bases,
                bases == 1 ? "base" : "bases",
                Times.age(Points.time(Objects.requireNonNull(timeline.end())), Instant.now()));
        if (bases == 0) {
            print("  nothing can be restored without a base");
        }
        Timeline common = catalog.timeline(timeline.id());
        for (Range range : common.ranges()) {
            print("  restorable: " + Points.text(range));
            Gap gap = Gap.after(range, common);
            if (gap != null) {
                print("  gap: " + gap);
            }
        }
        catalog.successors(timeline.id())
                .forEach(next -> print("  fork: later points may be those of a copy; a cluster has left for " + next));
    }

    private static void describe(Catalog catalog, Timeline timeline, ObjectNode json) {
        json.put("id", timeline.id().toString())
                .put("cluster", timeline.id().cluster())
                .put("bytes", timeline.bytes())
                .put("bases", timeline.bases().size());
        json.set("end", json(Objects.requireNonNull(timeline.end())));
        ArrayNode ranges = json.putArray("ranges");
        ArrayNode gaps = json.putArray("gaps");
        Timeline common = catalog.timeline(timeline.id());
        for (Range range : common.ranges()) {
            ranges.add(json(range.start(), Points.end(range)));
            Gap gap = Gap.after(range, common);
            if (gap != null) {
                gaps.add(json(gap.from(), gap.to()));
            }
        }
        ArrayNode successors = json.putArray("successors");
        catalog.successors(timeline.id()).forEach(next -> successors.add(next.toString()));
    }

    private static ObjectNode json(Point from, Point to) {
        ObjectNode json = Json.object();
        json.set("from", json(from));
        json.set("to", json(to));
        return json;
    }

    private static ObjectNode json(Point point) {
        return Json.object()
                .put("time", Points.text(Points.time(point)))
                .put("revision", point.revision())
                .put("exact", point.isExact())
                .put("index", point.index());
    }
}
