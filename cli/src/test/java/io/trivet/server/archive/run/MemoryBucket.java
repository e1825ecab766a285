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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A bucket whose faults a test chooses. One thread. */
final class MemoryBucket implements Bucket {
    final TreeMap<String, byte[]> objects = new TreeMap<>();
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
        if (objects.putIfAbsent(name, Files.readAllBytes(file)) != null) {
            throw new AssertionError(name + " is overwritten");
        }
        return "";
    }

    @Override
    public InputStream get(String name) {
        return new ByteArrayInputStream(objects.get(name));
    }

    @Override
    public void list(String prefix, String from, Listing listing) throws IOException {
        call();
        for (Map.Entry<String, byte[]> object : new TreeMap<>(objects).entrySet()) {
            if (object.getKey().startsWith(prefix)) {
                listing.accept(new Item(object.getKey(), object.getValue().length, Instant.EPOCH, ""));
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
