package com.alipay.sofa.jraft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class InternalsTest {
    /** Loading the class looks up each field. */
    @Test
    void when_jraftIsUpgraded_then_eachPrivateFieldIsStillThere() {
        assertNotNull(Internals.checksums().get());
    }

    @Test
    void when_aFieldHasMoved_orHasAnotherType_then_theFailureNamesIt() {
        for (String name : List.of("logs", "fsmCaller")) {
            Exception failure =
                    assertThrows(IllegalStateException.class, () -> Internals.field(NodeImpl.class, name, long.class));
            assertEquals("this version of JRaft has no long NodeImpl." + name, failure.getMessage());
        }
    }
}
