package io.trivet.server.http.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.ListCursor;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.KvList;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Folder;
import io.trivet.statemachine.list.ListResult.Item;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/kv}: the records of a range. */
public final class ListHandler {
    static final String LINES = "application/x-ndjson";

    /** Matches the type in an Accept header, except with a quality of 0, which refuses it. */
    private static final Pattern ACCEPTS_LINES =
            Pattern.compile(Pattern.quote(LINES) + "(?![^,;]*;\\s*q=0(\\.0*)?\\s*(,|$))", Pattern.CASE_INSENSITIVE);

    private static final int DEFAULT_LIMIT = 100;

    /** Every node accepts this limit, as clients do not know its {@code limits.max_page}. */
    private static final int COMMON_LIMIT = 1_000;

    /** A page ends with the record that exceeds this size. */
    static final long PAGE_BYTES = 1 << 20;

    private static final List<String> NOT_WITH_CURSOR = List.of(
            "prefix",
            "start",
            "end",
            "reverse",
            "keys_only",
            "count_only",
            "delimiter",
            "consistency",
            "max_stale",
            "revision",
            "at");
    private static final List<String> NOT_WITH_COUNT = List.of("limit", "reverse", "keys_only", "delimiter");

    private final ListService lists;

    public ListHandler(ListService lists) {
        this.lists = lists;
    }

    public CompletableFuture<Response> get(Request request) {
        boolean lines = acceptsLines(request);
        Parameters parameters = request.parameters();
        String cursor = parameters.text("cursor");
        long limit = lines ? parameters.number("limit", 1, Long.MAX_VALUE, Long.MAX_VALUE) : pageLimit(request);
        int pageLimit = (int) Math.min(limit, request.limits().maxPageEntries());
        ReadOptions options = request.readOptions();
        ListRequest list;
        if (cursor != null) {
            refuse(parameters, NOT_WITH_CURSOR, "cursor");
            ListCursor rest = ListCursor.decode(cursor, pageLimit, PAGE_BYTES);
            list = rest.request();
            KeyRange range = list.range();
            request.setSubjects(() -> List.of(AuditSubject.ofRange(range)));
            // Any node can continue the list once it has reached its revision.
            options = new ReadOptions(
                    rest.consistency(),
                    null,
                    Math.max(options.minRevision(), list.revision()),
                    list.revision(),
                    options.timeout(),
                    options.queueTimeout());
            // The range begins with a key from the list.
            request.authorization().require(Access.READ, range, "the keys of the cursor");
        } else {
            list = list(parameters, options.revision(), pageLimit);
            request.authorization().require(Access.READ, list.range());
        }
        ListRequest asked = lines ? list.withMaxBytes(FlowLimits.PART_BYTES) : list;
        CompletableFuture<KvList> page = lists.list(asked, options, request.executor());
        if (cursor != null) {
            page = page.exceptionallyCompose(failure -> CompletableFuture.failedFuture(withNewCursor(failure, asked)));
        }
        return page.thenApply(first ->
                lines && asked.detail() != Detail.COUNT ? stream(asked, first, limit) : pageResponse(asked, first));
    }

    /** The most entries that a page may have: the parameter {@code limit}, or fewer if the node has smaller pages. */
    static int pageLimit(Request request) {
        int max = request.limits().maxPageEntries();
        return (int) Math.min(max, request.parameters().number("limit", 1, Math.max(max, COMMON_LIMIT), DEFAULT_LIMIT));
    }

    /**
     * Whether the client asks for lines of JSON. It must name the type: a client that accepts anything gets plain JSON.
     */
    static boolean acceptsLines(Request request) {
        String accept = request.header("Accept");
        return accept != null && ACCEPTS_LINES.matcher(accept).find();
    }

    static void refuse(Parameters parameters, List<String> names, String with) {
        for (String name : names) {
            if (parameters.bytes(name) != null) {
                throw ErrorResponses.badRequest("conflicting_parameters", name + " does not go with " + with);
            }
        }
    }

    private static ListRequest list(Parameters parameters, long revision, int limit) {
        byte[] prefix = parameters.bytes("prefix");
        byte[] delimiter = parameters.bytes("delimiter");
        boolean count = flag(parameters, "count_only");
        if (count) {
            refuse(parameters, NOT_WITH_COUNT, "count_only");
        }
        Folding folding = Folding.NONE;
        if (delimiter != null) {
            if (prefix == null) {
                throw ErrorResponses.badRequest("missing_parameter", "delimiter needs a prefix, which may be empty");
            } else if (delimiter.length == 0) {
                throw ErrorResponses.badRequest("invalid_parameter", "a delimiter has at least one byte");
            }
            folding = new Folding(prefix.length, delimiter);
        }
        Detail detail = count ? Detail.COUNT : flag(parameters, "keys_only") ? Detail.WITHOUT_VALUE : Detail.RECORD;
        return new ListRequest(
                range(parameters), revision, flag(parameters, "reverse"), detail, folding, limit, PAGE_BYTES);
    }

    static KeyRange range(Parameters parameters) {
        byte[] prefix = parameters.bytes("prefix");
        byte[] start = parameters.bytes("start");
        byte[] end = parameters.bytes("end");
        if (prefix != null && (start != null || end != null)) {
            throw ErrorResponses.badRequest("conflicting_parameters", "give a prefix, or start and end");
        } else if (prefix != null) {
            return KeyRange.ofPrefix(prefix);
        } else if (end != null && end.length == 0) {
            // Probably an unset variable in the client's script. The response would be an empty list.
            throw ErrorResponses.badRequest(
                    "missing_parameter",
                    "end is empty, and no key is before that; leave it out to go on to the last key");
        }
        return new KeyRange(start == null ? new byte[0] : start, end);
    }

    static boolean flag(Parameters parameters, String name) {
        String text = parameters.text(name);
        if (text == null || text.equals("false")) {
            return false;
        } else if (text.equals("true")) {
            return true;
        }
        throw ErrorResponses.badRequest("invalid_parameter", name + " must be true or false, but is '" + text + "'");
    }

    /**
     * If the cursor's revision was compacted, adds a cursor to the error with which the client can continue on the
     * current data.
     */
    private static Throwable withNewCursor(Throwable failure, ListRequest list) {
        if (Failure.of(failure) instanceof Failure.Compacted compacted) {
            String cursor = cursor(list, list.range(), 0, Consistency.LINEARIZABLE);
            return ErrorResponses.cursorCompacted(
                    compacted.detail() + "; the cursor here goes on with today's data", cursor);
        }
        return failure;
    }

    private static String cursor(ListRequest list, KeyRange rest, long revision, Consistency consistency) {
        return new ListCursor(at(list, rest, revision), consistency).encode();
    }

    /** Returns a copy of a list request with another range and revision. */
    private static ListRequest at(ListRequest list, KeyRange range, long revision) {
        return new ListRequest(
                range, revision, list.reverse(), list.detail(), list.folding(), list.limit(), list.maxBytes());
    }

    private Response pageResponse(ListRequest list, KvList read) {
        return Response.json(200, headers(read), json -> write(json, list, read));
    }

    private void write(JsonGenerator json, ListRequest list, KvList read) throws IOException {
        ListResult.Page page = read.page();
        json.writeStartObject();
        json.writeNumberField("revision", page.revision());
        if (list.detail() == Detail.COUNT) {
            json.writeNumberField("count", page.count());
        } else {
            writeEntries(json, list, page);
            KeyRange rest = page.rest();
            json.writeBooleanField("more", rest != null);
            if (rest != null) {
                json.writeStringField("cursor", cursor(list, rest, page.revision(), read.consistency()));
            }
        }
        json.writeEndObject();
    }

    private void writeEntries(JsonGenerator json, ListRequest list, ListResult.Page page) throws IOException {
        ObjectNode folders = Json.object();
        if (list.folding().delimiter().length > 0) {
            folders.putArray("prefixes");
        }
        json.writeArrayFieldStart("items");
        for (ListResult.Entry entry : page.entries()) {
            if (entry instanceof Folder folder) {
                RecordJson.add(folders, "prefixes", folder.prefix());
            } else {
                write(json, list, (Item) entry);
            }
        }
        json.writeEndArray();
        for (Map.Entry<String, JsonNode> field : folders.properties()) {
            json.writeObjectField(field.getKey(), field.getValue());
        }
    }

    private void write(JsonGenerator json, ListRequest list, Item item) throws IOException {
        RecordJson.write(json, item.key(), item.record(), list.detail() == Detail.RECORD, lists.clusterMillis());
    }

    private static Map<String, String> headers(KvList read) {
        return KvHandler.readHeaders(read.page().revision(), read.consistency(), read.staleness());
    }

    /** Builds a response with one record on each line. */
    private Response stream(ListRequest list, KvList first, long limit) {
        Map<String, String> headers = headers(first);
        headers.put("X-Accel-Buffering", "no"); // nginx would hold the lines back
        ListResult.Page page = first.page();
        ListRequest pinned = at(list, list.range(), page.revision());
        Lines lines = new Lines(pinned, first.consistency(), limit);
        if (page.rest() == null || page.entries().size() == limit) {
            return new Response(200, headers, LINES, lines.of(page));
        }
        // The first page is read again once there is memory for it.
        return new Response(200, headers, LINES, new Body.InParts(lines, lists.parts(), Map.of()));
    }

    /**
     * Produces the lines of a list. The pages are read from the store one by one, so a list of any length needs only
     * the memory of one page. Once it has begun, compaction cannot fail it.
     */
    private final class Lines implements Body.Parts {
        private final Consistency consistency;
        private final long limit;
        private ListRequest list;
        private @Nullable HeldView view;
        private long sent;
        private boolean hasEnded;

        Lines(ListRequest list, Consistency consistency, long limit) {
            this.consistency = consistency;
            this.limit = limit;
            this.list = list;
        }

        @Override
        public byte @Nullable [] next() {
            if (hasEnded) {
                return null;
            }
            try {
                view = view == null ? lists.hold() : view;
                return of(lists.next(view, list));
            } catch (FailureException e) {
                hasEnded = true;
                ObjectNode problem = Json.object();
                problem.set("problem", ErrorResponses.json(e));
                return Json.line(problem);
            }
        }

        @Override
        public long positionBytes() {
            return list.range().boundBytes();
        }

        @Override
        public void close() {
            if (view != null) {
                view.close();
            }
        }

        byte[] of(ListResult.Page now) {
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            for (ListResult.Entry entry : now.entries()) {
                lines.writeBytes(Json.line(json -> writeLine(json, list, entry)));
            }
            sent += now.entries().size();
            KeyRange rest = now.rest();
            hasEnded = rest == null || sent == limit;
            if (hasEnded) {
                lines.writeBytes(end(list, consistency, rest, sent));
            } else {
                list = list.rest(now).withLimit((int) Math.min(limit - sent, list.limit()));
            }
            return lines.toByteArray();
        }
    }

    private void writeLine(JsonGenerator json, ListRequest list, ListResult.Entry entry) throws IOException {
        if (entry instanceof Item item) {
            write(json, list, item);
        } else {
            json.writeStartObject();
            RecordJson.write(json, "prefix", ((Folder) entry).prefix());
            json.writeEndObject();
        }
    }

    private static byte[] end(ListRequest list, Consistency consistency, @Nullable KeyRange rest, long count) {
        ObjectNode end =
                Json.object().put("end", true).put("revision", list.revision()).put("count", count);
        if (rest != null) {
            end.put("more", true).put("cursor", cursor(list, rest, list.revision(), consistency));
        }
        return Json.line(end);
    }
}
