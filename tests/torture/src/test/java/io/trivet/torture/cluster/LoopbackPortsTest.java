package io.trivet.torture.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoopbackPortsTest {

    @Test
    void when_nodesAreDown_then_noOtherClusterGetsTheirPorts() {
        Set<Integer> ports = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            ports.addAll(LoopbackPorts.pick(200));
        }
        assertEquals(2_000, ports.size());
    }
}
