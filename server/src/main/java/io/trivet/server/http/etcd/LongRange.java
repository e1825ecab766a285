package io.trivet.server.http.etcd;

import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.GatewayJson;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.KeptParts;
import io.trivet.server.http.response.KeptParts.Encoded;
import io.trivet.server.http.response.PartMemory;
import io.trivet.server.service.RangeReader;
import io.trivet.server.service.RangeReader.Part;
import io.trivet.server.service.RangeReader.Position;
import io.trivet.statemachine.list.ListResult.Found;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link RangeRequest} that may be too long for memory: it is read and encoded part by part, while the
 * client receives it. Each part is a message of its own, and merged they form the response. In protobuf, merging is
 * concatenation.
 */
final class LongRange implements RangeResult {

    private final Context context;
    private final RangeReader reader;
    private final KeptParts<Position> kept;

    /**
     * The parts that were read to find out whether the response is short. Cleared when the response begins, as their
     * memory is not counted.
     */
    private final List<Part> first = new ArrayList<>();

    /** Null until the last part was read. */
    private RangePart.@Nullable End end;

    /**
     * What all long ranges of a node share.
     *
     * @param executor reads their parts
     * @param memory holds their {@link KeptParts}
     * @param headers builds the header for a revision
     * @param timeout the limit for reading a whole range before it is sent
     */
    record Context(Executor executor, PartMemory memory, LongFunction<ResponseHeader> headers, Duration timeout) {}

    private LongRange(Context context, RangeReader reader) {
        this.context = context;
        this.reader = reader;
        this.kept = new KeptParts<>(context.memory());
    }

    /**
     * Reads all of a short result, or the beginning of a long one. A large sort counts as long. A short result is read
     * again if its response has to wait, and the sort would then lose the response's turn while it waits for its own.
     * A range also counts as long if a page of the store yields little, so that its search takes turns with others.
     */
    static RangeResult read(RangeReader reader, Context context) {
        LongRange range = new LongRange(context, reader);
        List<Found> records = new ArrayList<>();
        for (long bytes = 0; bytes < FlowLimits.WHOLE_BYTES; ) {
            Part part = reader.next(FlowLimits.PART_BYTES);
            records.addAll(part.records());
            if (reader.isLargeSort()) {
                reader.goTo(reader.start());
                return range;
            } else if (part.isLast()) {
                reader.close();
                return new InMemory(new RangePart(records, range.end()));
            }
            range.first.add(part);
            bytes += part.bytes();
            if (part.bytes() < FlowLimits.PART_BYTES && (part.records().isEmpty() || !reader.isAtLimit())) {
                break;
            }
        }
        return range;
    }

    /**
     * Sends the range as one message. Its length comes first, so all rows are read before it is sent, though without
     * their long values. Rows that cannot be kept meanwhile are read twice.
     */
    @Override
    public CompletableFuture<Response> overGrpc() {
        long firstBytes = first.stream().mapToLong(this::keep).sum();
        first.clear();
        reader.skipLongValues();
        return reader.sum(context.executor(), FlowLimits.PART_BYTES, context.timeout(), this::keep)
                .thenApply(rest -> {
                    long length = firstBytes + rest;
                    if (length > Integer.MAX_VALUE) {
                        throw EtcdErrors.TOO_LARGE.exception(); // too large for clients, too
                    }
                    return EtcdMethods.overGrpc(
                            new Parts(part -> of(part).fields(), fields -> withHeader(fields, (int) length)),
                            context.executor());
                })
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        close();
                    }
                });
    }

    /** Keeps a part's outline if it can, and returns how many bytes the part takes in the message. */
    private long keep(Part part) {
        RangePart message = of(part);
        kept.offer(message.outlineLength(), message::outline, part.after());
        return message.length();
    }

    private static byte[] withHeader(byte[] fields, int length) {
        byte[] bytes = GrpcMessages.begin(length, fields.length);
        System.arraycopy(fields, 0, bytes, GrpcMessages.HEADER_BYTES, fields.length);
        return bytes;
    }

    /** Sends each part as a message of its own. */
    @Override
    public Response inMessages() {
        return EtcdMethods.overGrpc(withoutLength(this::inStream), context.executor());
    }

    /**
     * Kubernetes takes a message without records that says that there are more for an error. So the record that reaches
     * the limit waits for the last message.
     */
    private byte[] inStream(Part part) {
        List<Found> records = part.records();
        if (part.isLast()) {
            boolean isOneLeft = records.isEmpty() && reader.isAtLimit();
            return new RangePart(isOneLeft ? List.of(reader.lastRecord()) : records, end()).inStream();
        }
        List<Found> sent = reader.isAtLimit() ? records.subList(0, records.size() - 1) : records;
        return sent.isEmpty() ? new byte[0] : new RangePart(sent, null).inStream();
    }

    /** Sends the range as one JSON object, with the header after the records. */
    @Override
    public Response inJson() {
        return new Response(
                200,
                Map.of(),
                Json.MEDIA_TYPE,
                new Body.InParts(withoutLength(this::json), context.executor(), Map.of()));
    }

    private byte[] json(Part part) {
        RangeResponse message = of(part).message();
        if (part.isFirst() && part.isLast()) {
            return (GatewayJson.text(message) + "\n").getBytes(StandardCharsets.UTF_8);
        }
        String records = message.getKvsList().stream().map(GatewayJson::text).collect(Collectors.joining(","));
        String separator = part.isFirst() ? "{\"kvs\":[" : records.isEmpty() ? "" : ",";
        String suffix = part.isLast()
                ? "],"
                        + GatewayJson.text(message.toBuilder().clearKvs().build())
                                .substring(1) + "\n"
                : "";
        return (separator + records + suffix).getBytes(StandardCharsets.UTF_8);
    }

    /** Restarts at the first record, without reading ahead. */
    private Body.Parts withoutLength(Function<Part, byte[]> encoding) {
        first.clear();
        return new Parts(encoding, UnaryOperator.identity());
    }

    private RangePart of(Part part) {
        return new RangePart(part.records(), part.isLast() ? end() : null);
    }

    /**
     * The trailing fields. They are built once and must not change, even after an election: the length of the message
     * depends on them.
     */
    private RangePart.End end() {
        if (end == null) {
            end = new RangePart.End(context.headers().apply(reader.newest()), reader.hasMore(), reader.count());
        }
        return end;
    }

    private void close() {
        kept.discard();
        reader.close();
    }

    /** Sends the parts that were kept, and then continues reading after the last of them. */
    private final class Parts implements Body.Parts {
        private final Function<Part, byte[]> encoding;
        private final UnaryOperator<byte[]> beginning;
        private Position position = reader.start();

        /** Where the last part began. */
        private Position before = position;

        /** @param beginning transforms the first part */
        Parts(Function<Part, byte[]> encoding, UnaryOperator<byte[]> beginning) {
            this.encoding = encoding;
            this.beginning = beginning;
        }

        @Override
        public byte @Nullable [] next() {
            if (position.isEnd()) {
                return null;
            }
            Encoded<Position> next = nextKept();
            if (next == null) {
                reader.goTo(position);
                Part part = reader.next(FlowLimits.PART_BYTES);
                boolean isEmpty = part.records().isEmpty() && !part.isLast();
                next = new Encoded<>(isEmpty ? new byte[0] : encoding.apply(part), part.after());
            }
            before = position;
            position = next.nextPosition();
            return before.isStart() && !position.isStart() ? beginning.apply(next.bytes()) : next.bytes();
        }

        private @Nullable Encoded<Position> nextKept() {
            Encoded<Position> outline = kept.poll();
            byte[] part = outline == null ? null : PartOutline.fill(outline.bytes(), reader);
            if (outline == null || part == null) {
                kept.discard();
                return null;
            }
            return new Encoded<>(part, outline.nextPosition());
        }

        @Override
        public long positionBytes() {
            return before.bytes() + position.bytes();
        }

        /** Also discards the kept parts, as the client reads nothing. */
        @Override
        public boolean rewind() {
            kept.discard();
            position = before;
            return true;
        }

        @Override
        public void close() {
            LongRange.this.close();
        }
    }
}
