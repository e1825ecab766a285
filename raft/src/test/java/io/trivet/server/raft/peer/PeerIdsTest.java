package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.config.NodeConfig.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerIdsTest {
    /** The text is on disk and between nodes. */
    @ParameterizedTest
    @CsvSource({"10.0.0.1:7001", "node1.example.org:7001", "[2001:db8::ab]:7001", "[::1]:7001"})
    void when_jraftWritesAMember_then_itReadsTheSame(String text) {
        Address address = Address.parse(text);
        PeerId peer = PeerIds.of(address);
        assertEquals(address.toString(), peer.toString());
        PeerId read = new PeerId();
        assertTrue(read.parse(peer.toString()));
        assertEquals(peer, read);
    }
}
