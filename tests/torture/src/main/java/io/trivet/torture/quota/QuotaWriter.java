package io.trivet.torture.quota;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.quota.Observation.Change;
import io.trivet.torture.quota.Observation.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Grows, shrinks and deletes records, and never retries. If the nodes require tokens, it keeps replacing its own. One thread uses it. */
final class QuotaWriter {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int WRITES_PER_TOKEN = 25;
    private static final int WRITES_PER_DELETION = 4;

    /** The store keeps the longest values apart from their rows. */
    private static final List<Integer> PADDINGS = List.of(0, 30, 300, 700, 1_100);

    private record Token(String id, String name, String secret) {
        static final Token NONE = new Token("", "", "");
    }

    private final String name;
    private final boolean needsToken;
    private final Random random;
    private final Consumer<Observation> observed;
    private Token token = Token.NONE;
    private int writes;
    private int nextTokenAt;

    QuotaWriter(String name, boolean needsToken, Random random, Consumer<Observation> observed) {
        this.name = name;
        this.needsToken = needsToken;
        this.random = random;
        this.observed = observed;
    }

    /** @param admin a client that may create tokens */
    void step(KvClient admin) {
        if (needsToken && writes >= nextTokenAt) {
            replaceToken(admin);
        } else {
            write(admin.with(token.secret()));
        }
    }

    private void replaceToken(KvClient admin) {
        String author = name + "-from-" + writes;
        Object wanted = Map.of("name", author, "allow", List.of(Map.of("access", "write", "prefix", QuotaLoad.PREFIX)));
        if (admin.createTokenAsync(wanted, TIMEOUT).join() instanceof Reply.Response response && response.ok()) {
            if (!token.equals(Token.NONE)) {
                admin.call("DELETE", "/v1/auth/tokens/" + token.id());
            }
            JsonNode created = response.json();
            token = new Token(
                    created.path("id").asText(), author, created.path("token").asText());
            nextTokenAt = writes + WRITES_PER_TOKEN;
        }
    }

    private void write(KvClient node) {
        writes++;
        String key = QuotaLoad.KEYS.get(random.nextInt(QuotaLoad.KEYS.size()));
        String value = random.nextInt(WRITES_PER_DELETION) == 0
                ? ""
                : name + "." + writes + " ".repeat(PADDINGS.get(random.nextInt(PADDINGS.size())));
        Change change = new Change(key, value, token.name());
        WriteOptions options = WriteOptions.PLAIN.within(TIMEOUT);
        Reply reply = change.isDeletion() ? node.delete(key, options) : node.put(key, value, options);
        long revision = 0;
        boolean isOverQuota = false;
        if (reply instanceof Reply.Response response) {
            revision = response.ok() && response.deleted() != 0 ? response.storeRevision() : 0;
            isOverQuota = "quota_exceeded".equals(response.code());
        }
        observed.accept(new Write(change, reply.writeResult(), revision, isOverQuota));
    }
}
