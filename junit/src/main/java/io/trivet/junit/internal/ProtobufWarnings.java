package io.trivet.junit.internal;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter;
import com.alipay.sofa.jraft.entity.LocalStorageOutter;
import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.GeneratedMessage;
import java.util.stream.Stream;

/**
 * Protobuf warns once about each type that an old compiler has generated for JRaft. Its property and its logger would
 * silence the host's warnings too, so this marks the types as reported in the server's own copy. It is a subclass only
 * to reach that set.
 */
abstract class ProtobufWarnings extends GeneratedMessage {
    private ProtobufWarnings() {}

    static void silenceForJRaft() {
        Stream.of(
                        RpcRequests.class,
                        RaftOutter.class,
                        LogOutter.class,
                        LocalStorageOutter.class,
                        LocalFileMetaOutter.class)
                .flatMap(ProtobufWarnings::nested)
                .forEach(type -> loggedPre22TypeNames.add(type.getName()));
    }

    private static Stream<Class<?>> nested(Class<?> type) {
        return Stream.concat(
                Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(ProtobufWarnings::nested));
    }
}
