package io.trivet.server.http.etcd.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.flow.Quota;
import org.junit.jupiter.api.Test;

class PendingMemoryTest {

    @Test
    void when_quotaIsFull_then_onlyFewMessagesPass() {
        PendingMemory memory = new PendingMemory(new Quota(0));

        memory.take(20_000);
        assertThrows(StatusException.class, () -> memory.take(20_000));
        memory.release(20_000);
        memory.take(20_000);
    }

    @Test
    void when_quotaIsFull_then_allRenewalsPass_andCount() {
        Quota quota = new Quota(0);
        PendingMemory memory = PendingMemory.ofRenewals(quota);

        for (int i = 0; i < OrderedResponses.MAX_PENDING; i++) {
            memory.take(0);
        }

        assertTrue(quota.used() > 10 << 20);
    }

    @Test
    void when_callIsClosed_then_lateMessagesLeaveTheQuotaAlone() {
        Quota quota = new Quota(1 << 20);
        PendingMemory memory = new PendingMemory(quota);
        memory.take(30_000);
        assertTrue(quota.used() > 30_000);

        memory.close();
        memory.release(30_000);
        memory.take(60_000);

        assertEquals(0, quota.used());
    }
}
