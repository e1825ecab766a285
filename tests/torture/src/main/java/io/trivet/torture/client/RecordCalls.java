package io.trivet.torture.client;

import java.util.concurrent.CompletableFuture;

/** What clients do with single records, whichever API they speak. Each call sends one request, and never repeats it. */
public interface RecordCalls {
    CompletableFuture<Reply> getAsync(String key, ReadOptions options);

    CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options);

    CompletableFuture<Reply> deleteAsync(String key, WriteOptions options);
}
