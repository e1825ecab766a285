package io.trivet.server.http.etcd.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GrpcMessagesTest {
    private static final int MAX = 1000;
    private static final PutRequest MESSAGE = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFromUtf8("v".repeat(500)))
            .build();

    @Test
    void when_messagesComeInPieces_then_eachIsReadOnce() {
        byte[] one = GrpcMessages.encode(MESSAGE);
        byte[] empty = GrpcMessages.encode(PutRequest.getDefaultInstance());
        byte[] all = joined(one, empty, one);
        for (int piece = 1; piece <= all.length; piece++) {
            GrpcStreamFormat<PutRequest> format = new GrpcStreamFormat<>(PutRequest.getDefaultInstance(), null, MAX);
            List<PutRequest> read = new ArrayList<>();
            for (int from = 0; from < all.length; from += piece) {
                format.decode(
                        ByteBuffer.wrap(Arrays.copyOfRange(all, from, Math.min(all.length, from + piece))), read::add);
            }
            assertEquals(List.of(MESSAGE, PutRequest.getDefaultInstance(), MESSAGE), read, "pieces of " + piece);
        }
    }

    @Test
    void when_aLengthIsOverTheLimit_then_itIsRefusedBeforeTheMessageComes() {
        byte[] header = {0, 0x7F, 0, 0, 0};
        GrpcStreamFormat<PutRequest> format = new GrpcStreamFormat<>(PutRequest.getDefaultInstance(), null, MAX);
        assertEquals(EtcdErrors.TOO_LARGE, status(() -> format.decode(ByteBuffer.wrap(header), _ -> {})));
    }

    @Test
    void when_aMessageIsCompressed_then_itIsUnpacked_upToTheLimit() throws IOException {
        assertEquals(MESSAGE, decode(packed(MESSAGE), "gzip", MAX));
        assertEquals(EtcdErrors.TOO_LARGE, status(() -> decode(packed(MESSAGE), "gzip", 100)));
        assertEquals(
                Code.UNIMPLEMENTED,
                status(() -> decode(packed(MESSAGE), "snappy", MAX)).code());
        byte[] broken = packed(MESSAGE);
        broken[GrpcMessages.HEADER_BYTES] = 1;
        assertEquals(Code.INTERNAL, status(() -> decode(broken, "gzip", MAX)).code());
    }

    @Test
    void when_gzipHasManyEmptyMembers_then_itIsRefused() {
        byte[] one = packed(PutRequest.getDefaultInstance());
        byte[] member = Arrays.copyOfRange(one, GrpcMessages.HEADER_BYTES, one.length);
        byte[] all = joined(Collections.nCopies(100_000, member).toArray(byte[][]::new));
        assertEquals(
                "the message is not valid gzip: it has more than one member",
                status(() -> GrpcMessages.plain(true, all, 0, "gzip", MAX)).text());
    }

    @Test
    void when_fieldsAreUnknown_then_theyAreDropped() {
        ByteString unknown = ByteString.copyFromUtf8("{|".repeat(100)); // empty groups as field 15
        assertEquals(MESSAGE, GrpcMessages.decode(MESSAGE.toByteString().concat(unknown), MESSAGE, true));
    }

    @Test
    void when_aWatchHasHundredsOfFilters_then_itIsRefused() {
        WatchRequest.Builder watch = WatchRequest.newBuilder();
        watch.getCreateRequestBuilder().addAllFiltersValue(Collections.nCopies(500, 1));
        ByteBuffer encoded = ByteBuffer.wrap(GrpcMessages.encode(watch.build()));
        GrpcStreamFormat<WatchRequest> format = new GrpcStreamFormat<>(WatchRequest.getDefaultInstance(), null, MAX);
        assertEquals(EtcdErrors.TOO_LARGE, status(() -> format.decode(encoded, _ -> {})));
    }

    @Test
    void when_aBodyIsNoMessage_then_theStatusSaysSo() {
        assertEquals(Code.INTERNAL, status(() -> decode(new byte[0], null, MAX)).code());
        assertEquals(
                Code.INTERNAL,
                status(() -> decode(new byte[] {0, 0, 0, 0, 9, 1}, null, MAX)).code());
        assertEquals(
                Code.INTERNAL,
                status(() -> decode(new byte[] {0, 0, 0, 0, 1, 7}, null, MAX)).code());
    }

    @Test
    void when_aTextIsNotAscii_then_itIsPercentEncoded() {
        assertEquals(
                Map.of("grpc-status", "13", "grpc-message", "100%25 f%C3%BCr %0A"),
                GrpcMessages.trailers(new GrpcStatus(Code.INTERNAL, "100% für \n")));
        assertEquals(Map.of("grpc-status", "0"), GrpcMessages.trailers(GrpcStatus.OK));
    }

    private static PutRequest decode(byte[] body, @Nullable String encoding, int max) {
        return GrpcMessages.decode(GrpcMessages.unframe(body, encoding, max), PutRequest.getDefaultInstance(), true);
    }

    private static GrpcStatus status(Runnable failing) {
        return EtcdErrors.status(assertThrows(RuntimeException.class, failing::run), true);
    }

    private static byte[] packed(PutRequest message) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            message.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        byte[] header = ByteBuffer.allocate(GrpcMessages.HEADER_BYTES)
                .put((byte) 1)
                .putInt(packed.size())
                .array();
        return joined(header, packed.toByteArray());
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
