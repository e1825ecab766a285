package io.trivet.server.http.etcd.rpc;

import com.google.common.collect.Iterables;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Pieces;
import io.trivet.server.http.message.Response;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A response whose last field is a list that may be too long for memory. A long one is encoded page by page. */
public sealed interface PagedMessage {

    CompletableFuture<Response> overGrpc();

    Response inJson();

    /**
     * Reads all of a short list, or the beginning of a long one.
     *
     * @param head the message without the list
     * @param field the number of the list's field
     * @param pages the elements of the list; each iteration must yield the same, and no page is empty
     * @param executor reads the pages of a long list
     * @param close releases the source of the pages; is called unless this method throws
     */
    static PagedMessage of(
            Message head, int field, Iterable<? extends List<?>> pages, Executor executor, Runnable close) {
        FieldDescriptor list = head.getDescriptorForType().findFieldByNumber(field);
        Iterable<Message> messages = Iterables.transform(
                pages, page -> head.newBuilderForType().setField(list, page).build());
        Message.Builder whole = head.toBuilder();
        long bytes = 0;
        for (Message page : messages) {
            bytes += page.getSerializedSize();
            if (bytes > FlowLimits.PART_BYTES) {
                return new InPages(head, list.getName(), messages, executor, close);
            }
            whole.mergeFrom(page);
        }
        close.run();
        return new Whole(whole.build());
    }

    /** Like the other method, for elements that are in memory already. */
    static PagedMessage of(Message head, int field, Iterable<?> elements, Executor executor) {
        return of(head, field, Iterables.partition(elements, 1), executor, () -> {});
    }

    /** A short message. */
    record Whole(Message message) implements PagedMessage {
        @Override
        public CompletableFuture<Response> overGrpc() {
            return CompletableFuture.completedFuture(EtcdMethods.overGrpc(message));
        }

        @Override
        public Response inJson() {
            return EtcdMethods.inJson(message);
        }
    }

    /**
     * A long message, which results from merging the head and the pages. In protobuf, merging is concatenation.
     *
     * @param field the name of the list, which is the only field of each page
     */
    record InPages(Message head, String field, Iterable<Message> pages, Executor executor, Runnable close)
            implements PagedMessage {

        /** The length of the message comes first, so the pages are read twice. */
        @Override
        public CompletableFuture<Response> overGrpc() {
            return length(pages.iterator(), head.getSerializedSize())
                    .thenApply(length -> EtcdMethods.overGrpc(encoded(length).parts(close), executor))
                    .whenComplete((response, failure) -> {
                        if (failure != null) {
                            close.run();
                        }
                    });
        }

        /** Adds up the lengths of the pages, in turns with the parts of other responses. */
        private CompletableFuture<Integer> length(Iterator<Message> rest, long before) {
            return CompletableFuture.supplyAsync(() -> lengthOfSome(rest), executor)
                    .thenCompose(more -> {
                        if (before + more > Integer.MAX_VALUE) {
                            throw EtcdErrors.TOO_LARGE.exception();
                        }
                        return more == 0
                                ? CompletableFuture.completedFuture((int) before)
                                : length(rest, before + more);
                    });
        }

        private static long lengthOfSome(Iterator<Message> pages) {
            long bytes = 0;
            while (bytes < FlowLimits.PAGE_BYTES && pages.hasNext()) {
                bytes += pages.next().getSerializedSize();
            }
            return bytes;
        }

        private Pieces encoded(int length) {
            Iterable<byte[]> fields = Iterables.transform(Iterables.concat(List.of(head), pages), Message::toByteArray);
            return Iterables.concat(List.of(GrpcMessages.begin(length, 0)), fields)::iterator;
        }

        @Override
        public Response inJson() {
            String start = GatewayJson.text(head);
            Pieces json = Pieces.concat(
                    Pieces.of(start.substring(0, start.length() - 1) + ",\"" + field + "\":["),
                    Pieces.list(Iterables.transform(pages, InPages::elements)),
                    Pieces.of("]}\n"));
            return new Response(
                    200, Map.of(), Json.MEDIA_TYPE, new Body.InParts(json.parts(close), executor, Map.of()));
        }

        private static Pieces elements(Message page) {
            String json = GatewayJson.text(page);
            return Pieces.of(json.substring(json.indexOf('[') + 1, json.lastIndexOf(']')));
        }
    }
}
