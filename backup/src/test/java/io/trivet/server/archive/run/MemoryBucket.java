package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A bucket whose faults a test chooses. One thread changes it. */
final class MemoryBucket implements Bucket {
    final TreeMap<String, byte[]> objects = new TreeMap<>();
    final Map<String, Instant> modified = new HashMap<>();
    final Set<String> unreadable = new HashSet<>();
    final Set<String> listed = new HashSet<>();
    InstantSource clock = () -> Instant.EPOCH;
    Predicate<String> refusesPut = name -> false;
    boolean isWriteOnly;
    boolean isDown;
    boolean isWriteOnce;
    int calls;
    Runnable afterListing = () -> {};

    List<Timeline> timelines(String prefix) throws IOException {
        Map<TimelineId, Timeline> timelines = new LinkedHashMap<>();
        list(prefix, item -> {
            String text = item.name();
            long size = item.bytes();
            ObjectName name = ObjectName.parse(text);
            if (name != null) {
                timelines.computeIfAbsent(name.timeline(), Timeline::new).add(name, size);
            }
        });
        return List.copyOf(timelines.values());
    }

    private void call() throws BucketException {
        calls++;
        if (isDown) {
            throw new BucketException(BucketException.Kind.UNAVAILABLE, "down", null);
        }
    }

    @Override
    public String put(String name, Path file) throws IOException {
        call();
        if (refusesPut.test(name)) {
            throw new BucketException(BucketException.Kind.REFUSED, "cannot write " + name, null);
        } else if (objects.putIfAbsent(name, Files.readAllBytes(file)) != null) {
            throw new AssertionError(name + " is overwritten");
        }
        modified.put(name, clock.instant());
        return clock.instant().toString();
    }

    @Override
    public InputStream get(String name) throws IOException {
        call();
        byte[] content = objects.get(name);
        if (isWriteOnly || unreadable.contains(name)) {
            throw new BucketException(BucketException.Kind.REFUSED, "cannot read " + name, null);
        } else if (content == null) {
            throw new BucketException(BucketException.Kind.MISSING, name + " is missing", null);
        }
        return new ByteArrayInputStream(content);
    }

    @Override
    public void list(String prefix, String from, Listing listing) throws IOException {
        call();
        for (Map.Entry<String, byte[]> object : new TreeMap<>(objects.tailMap(from)).entrySet()) {
            if (object.getKey().startsWith(prefix)) {
                listed.add(object.getKey());
                Instant time = modified.getOrDefault(object.getKey(), Instant.EPOCH);
                listing.accept(new Item(object.getKey(), object.getValue().length, time, time.toString()));
            }
        }
        afterListing.run();
    }

    @Override
    public void delete(String name) throws IOException {
        call();
        if (isWriteOnce) {
            throw new BucketException(BucketException.Kind.REFUSED, "locked", null);
        }
        objects.remove(name);
    }

    @Override
    public void deleteAbandoned(String prefix) {}

    @Override
    public void close() {}
}
