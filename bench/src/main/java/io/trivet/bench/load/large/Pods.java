package io.trivet.bench.load.large;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.KeyValue;
import java.util.Locale;
import java.util.SplittableRandom;

/** The objects of one system: their keys, and what each must have. Values are random bytes, which nothing compresses. One thread. */
final class Pods {
    static final ByteString START = ByteString.copyFromUtf8("/registry/pods/");
    static final ByteString END = ByteString.copyFromUtf8("/registry/pods0");

    private static final int NOISE_BYTES = 16 << 20;
    private static final int PODS_A_NAMESPACE = 100;

    private final byte[] noise = new byte[NOISE_BYTES];
    private final int valueBytes;

    /** How often each was written, and at which revision last. */
    private final int[] versions;

    private final long[] revisions;
    private long newest;
    private long writes;

    Pods(int count, int valueBytes) {
        this.valueBytes = valueBytes;
        this.versions = new int[count];
        this.revisions = new long[count];
        new SplittableRandom(1).nextBytes(noise);
    }

    int count() {
        return versions.length;
    }

    /** Keys have the order of their numbers. */
    static ByteString key(int pod) {
        return START.concat(ByteString.copyFromUtf8(
                String.format(Locale.ROOT, "namespace-%06d/pod-%08d", pod / PODS_A_NAMESPACE, pod)));
    }

    ByteString value(int pod, int version) {
        int start = new SplittableRandom((long) version << Integer.SIZE | pod).nextInt(noise.length - valueBytes);
        return UnsafeByteOperations.unsafeWrap(noise, start, valueBytes);
    }

    /** How many bytes a write sends. */
    int bytes() {
        return key(0).size() + valueBytes;
    }

    /** 0 before it is created. */
    int version(int pod) {
        return versions[pod];
    }

    long revision(int pod) {
        return revisions[pod];
    }

    /** The revision of the last write. */
    long newest() {
        return newest;
    }

    /** How many objects were written so far. */
    long writes() {
        return writes;
    }

    void written(int pod, long revision) {
        writes++;
        versions[pod]++;
        revisions[pod] = revision;
        newest = Math.max(newest, revision);
    }

    /** Whether a record is this version of an object. */
    boolean is(KeyValue record, int pod, int version) {
        return record.getVersion() == version
                && record.getKey().equals(key(pod))
                && record.getValue().equals(value(pod, version));
    }
}
