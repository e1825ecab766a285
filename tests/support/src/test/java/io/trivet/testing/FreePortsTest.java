package io.trivet.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void when_nodesAreDown_then_noOtherClusterGetsTheirPorts() {
        Set<Integer> ports = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            ports.addAll(FreePorts.some(200));
        }
        assertEquals(2_000, ports.size());
    }
}
