package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import io.trivet.server.raft.peer.JRaftRpcClient;

/**
 * Makes JRaft use {@link JRaftRpcClient} to reach other members, instead of its default, bolt. JRaft finds this class
 * through {@code META-INF/services}.
 */
@SPI(priority = 1) // bolt's has 0
public final class RaftRpcFactory implements com.alipay.sofa.jraft.rpc.RaftRpcFactory {
    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
        return new JRaftRpcClient();
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
        throw new UnsupportedOperationException("a node gives JRaft its JRaftRpcServer");
    }

    /** Does nothing, since {@code MessageCodec} knows all messages. */
    @Override
    public void registerProtobufSerializer(String className, Object... args) {}
}
