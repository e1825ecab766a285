package io.trivet.junit.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.Cache;
import io.trivet.client.Election;
import io.trivet.client.Range;
import io.trivet.client.Registration;
import io.trivet.client.TrivetClient;
import io.trivet.testing.Poll;
import java.io.IOError;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TokenSupplierIT extends WithCluster {
    private volatile boolean isBroken;

    private String token() {
        if (isBroken) { // no RuntimeException, as from Kotlin's readText()
            throw new IOError(new IOException("the token's file is missing"));
        }
        return ROOT_TOKEN;
    }

    @Test
    void when_theSupplierThrowsForAWhile_then_allRecipesRecover() {
        try (TrivetClient client =
                builder(trivet.endpoints()).token(this::token).build()) {
            Election election = client.elect(
                    "leader", "ann", o -> o.ttl(TTL).onFailure(failure -> {}), lock -> new CountDownLatch(1).await());
            Registration me = client.register("web/a", "1", o -> o.ttl(TTL).onFailure(failure -> {}));
            Cache cache =
                    client.cache(Range.prefix("web/"), o -> o.staleAfter(TTL).onFailure(failure -> {}));
            Poll.until(election::isLeader);

            isBroken = true;
            Poll.until(() -> direct.count(Range.all()) == 0 && cache.state() == Cache.State.STALE);
            isBroken = false;

            Poll.until(() -> election.isLeader()
                    && me.state() == Registration.State.REGISTERED
                    && cache.state() == Cache.State.CURRENT);
            cache.sync();
            assertEquals("1", cache.get("web/a").orElseThrow().text());
        }
    }
}
