package io.trivet.torture.client;

import java.util.concurrent.CompletableFuture;

/** The calls on single records, through either API. Each call sends one request, and never retries it. */
public interface RecordCalls {
    CompletableFuture<Reply> getAsync(String key, ReadOptions options);

    CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options);

    CompletableFuture<Reply> deleteAsync(String key, WriteOptions options);
}
