package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.migrate.CallException.Kind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range page by page, at a bounded cost to the side that serves it.
 *
 * <p>etcd loads every value up to a request's limit, even with {@code keys_only}, and reports no sizes in advance. So
 * only a small limit bounds its memory, and a page takes many requests. For each of them etcd also walks its index over
 * the whole range, whatever the limit. So each request gets a narrow range, which is found with {@code count_only}:
 * that loads no values. A copy of the records gives their sizes, so {@link #readLike} needs only one request.
 */
final class Pages {
    /** The maximum number of values, or revisions, that etcd is asked to load at once. */
    static final int ETCD_KEYS = 32;

    /**
     * The maximum number of keys per request to the cluster. Trivet streams a response of any size, and needs no narrow
     * ranges.
     */
    static final int CLUSTER_KEYS = 4_096;

    private static final int PAGE_BYTES = 2 << 20;
    private static final int PAGE_KEYS = 2_000;
    private static final int MAX_KNOWN_BYTES = 8 << 20;
    private static final int NARROW_KEYS = 2_048;
    private static final int MAX_PREFIX_BYTES = RecordLimits.HIGHEST.maxKeyBytes();

    /** Sends one request. */
    interface Source {
        RangeResponse range(RangeRequest.Builder request) throws CallException, InterruptedException;
    }

    private final Source source;
    private final int maxKeys;

    /** The limit of the next request. It adapts to the size of the values. */
    private int limit;

    /** How many leading bits the keys of the last narrow range shared. The next search begins there. */
    private int prefixBits;

    /** @param maxKeys the maximum limit of a request */
    Pages(Source source, int maxKeys) {
        this.source = source;
        this.maxKeys = maxKeys;
        this.limit = maxKeys;
    }

    /** The first key after a page; null after the last page. */
    static @Nullable ByteString next(RangeResponse page) {
        return page.getMore() ? page.getKvs(page.getKvsCount() - 1).getKey().concat(EtcdApiReads.ZERO) : null;
    }

    /**
     * Reads the first records of a range, and whether there may be more. With an end, the page may be twice as large,
     * so that it covers the other side's page.
     *
     * @param start empty for the first key of all
     * @param end null for no upper bound
     * @param revision 0 for the newest
     */
    RangeResponse read(ByteString start, @Nullable ByteString end, long revision)
            throws CallException, InterruptedException {
        int scale = end == null ? 1 : 2;
        long wantedBytes = (long) scale * PAGE_BYTES;
        RangeResponse.Builder page = RangeResponse.newBuilder();
        ByteString from = start;
        ByteString to = end;
        boolean isNarrow = false;
        for (long bytes = 0; bytes < wantedBytes && page.getKvsCount() < scale * PAGE_KEYS; ) {
            if (!isNarrow && maxKeys < NARROW_KEYS) {
                to = narrowEnd(from, end, revision);
            }
            RangeResponse part = part(request(from, to, revision), wantedBytes);
            page.addAllKvs(part.getKvsList());
            bytes += part.getSerializedSize();
            isNarrow = part.getMore() && part.getCount() <= NARROW_KEYS;
            ByteString next = part.getMore() ? next(part) : to;
            if (next == null || next.equals(end)) {
                return page.build();
            }
            from = next;
        }
        return page.setMore(true).build();
    }

    /** Truncates a page to the size that {@link #readLike} accepts. */
    static RangeResponse head(RangeResponse page) {
        long bytes = 0;
        for (int keys = 1; keys < page.getKvsCount(); keys++) {
            bytes += page.getKvs(keys - 1).getSerializedSize();
            if (bytes >= MAX_KNOWN_BYTES) {
                return RangeResponse.newBuilder()
                        .addAllKvs(page.getKvsList().subList(0, keys))
                        .setMore(true)
                        .build();
            }
        }
        return page;
    }

    /**
     * Reads the first records of the range that a page of the copy covers, and whether that range has more.
     *
     * @param copy a page that begins at {@code start}, and is expected to equal the result
     */
    RangeResponse readLike(RangeResponse copy, ByteString start, long revision)
            throws CallException, InterruptedException {
        try {
            return source.range(request(start, next(copy), revision).setLimit(copy.getKvsCount() + 1L));
        } catch (CallException e) {
            if (e.kind() != Kind.TOO_LARGE) {
                throw e;
            }
            return read(start, next(copy), revision);
        }
    }

    /** @param end null for no upper bound */
    long count(ByteString start, @Nullable ByteString end, long revision) throws CallException, InterruptedException {
        return source.range(request(start, end, revision).setCountOnly(true)).getCount();
    }

    private static RangeRequest.Builder request(ByteString start, @Nullable ByteString end, long revision) {
        return RangeRequest.newBuilder()
                .setKey(start.isEmpty() ? EtcdApiReads.ZERO : start)
                .setRangeEnd(end == null ? EtcdApiReads.ZERO : end)
                .setRevision(revision);
    }

    private RangeResponse part(RangeRequest.Builder request, long wantedBytes)
            throws CallException, InterruptedException {
        while (true) {
            try {
                RangeResponse part = source.range(request.setLimit(limit));
                if (part.getKvsCount() > 0) {
                    long fitting = wantedBytes * part.getKvsCount() / part.getSerializedSize();
                    limit = (int) Math.max(1, Math.min(fitting, Math.min(4 * limit, maxKeys)));
                }
                return part;
            } catch (CallException e) {
                if (e.kind() != Kind.TOO_LARGE) {
                    throw e;
                } else if (limit == 1) {
                    throw tooLarge(source.range(request.setKeysOnly(true)).getKvs(0));
                }
                limit = Math.max(1, limit / 8);
            }
        }
    }

    private CallException tooLarge(KeyValue record) throws CallException, InterruptedException {
        RangeResponse now =
                source.range(RangeRequest.newBuilder().setKey(record.getKey()).setKeysOnly(true));
        return now.getKvsList().contains(record)
                ? CallException.refused(
                        "the value of " + RecordLimits.name(record) + " is longer than limits.max_value can be")
                : new CallException(Kind.TOO_LARGE, "etcd no longer has a record that was too large");
    }

    /**
     * Finds the end of a narrow range: the keys that share a prefix with the start. The prefix length is found by
     * exponential and then binary search. If no narrow range fills a request, returns the narrowest wide one: its first
     * keys are a better start.
     */
    private @Nullable ByteString narrowEnd(ByteString start, @Nullable ByteString end, long revision)
            throws CallException, InterruptedException {
        int wide = -1;
        int narrow = Byte.SIZE * (Math.min(start.size(), MAX_PREFIX_BYTES) + 1);
        long narrowKeys = 0;
        int bits = Math.min(prefixBits, narrow - 1);
        for (long step = 1; narrow - wide > 1; step *= 2) {
            ByteString to = Difference.earlier(endOfPrefix(start, bits), end);
            long keys = count(start, to, revision);
            if (keys > NARROW_KEYS) {
                wide = bits;
            } else if (keys > NARROW_KEYS / 4 || to == null || to.equals(end)) {
                prefixBits = bits;
                return to;
            } else {
                narrow = bits;
                narrowKeys = keys;
            }
            long tried = keys > NARROW_KEYS ? bits + step : bits - step;
            bits = tried > wide && tried < narrow ? (int) tried : (wide + narrow) / 2;
        }
        prefixBits = narrowKeys > maxKeys ? narrow : wide;
        return Difference.earlier(endOfPrefix(start, prefixBits), end);
    }

    /** The lowest key above {@code key} that does not share its leading {@code bits}; null if there is none. */
    private static @Nullable ByteString endOfPrefix(ByteString key, int bits) {
        byte[] prefix = Arrays.copyOf(key.toByteArray(), (bits + Byte.SIZE - 1) / Byte.SIZE);
        if (bits % Byte.SIZE != 0) {
            prefix[prefix.length - 1] |= (byte) (0xFF >> (bits % Byte.SIZE));
        }
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (++prefix[last] != 0) {
                return ByteString.copyFrom(prefix, 0, last + 1);
            }
        }
        return null;
    }
}
