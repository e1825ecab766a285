package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import io.trivet.server.transport.Message;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageCodecTest {
    /** The lengths are around the sizes of a varint. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 127, 128, 16_383, 16_384, 300_000})
    void when_entriesAreEncoded_then_theirDataIsTheTailOfProtobufsOwnBytes(int length) {
        byte[] data = new byte[length];
        new Random(length).nextBytes(data);
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("c1")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(3)
                .setPrevLogTerm(2)
                .setPrevLogIndex(70)
                .setCommittedIndex(69)
                .addEntries(EntryMeta.newBuilder()
                        .setTerm(3)
                        .setType(EntryType.ENTRY_TYPE_DATA)
                        .setDataLen(length))
                .setData(ByteString.copyFrom(data))
                .build();

        Message message = MessageCodec.encode(request);

        assertEquals(length, message.tail().remaining());
        assertEquals(
                request.toByteString(),
                ByteString.copyFrom(message.body()).concat(ByteString.copyFrom(message.tail())));
    }
}
