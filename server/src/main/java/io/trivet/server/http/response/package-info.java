/**
 * Sends responses with bounded memory, and aborts those that clients do not read.
 * {@link io.trivet.server.http.response.Responder} receives every response, and itself sends those that are wholly in
 * memory. {@code LongResponse} produces lists part by part, {@code MessageSender} sends watches and other streams, and
 * {@code BackupResponse} sends a backup. All of them write through {@code ResponseWriter}, the only class that waits
 * for the client. {@code KeptParts} holds parts of a list that were read ahead. {@code UnreadResponseMemory} charges what a client
 * has not read to the pool for responses.
 */
@NullMarked
package io.trivet.server.http.response;

import org.jspecify.annotations.NullMarked;
