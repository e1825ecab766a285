/**
 * Sends answers with bounded memory, and cuts off clients that do not read. {@link io.trivet.server.http.answer.Responder} gets every answer,
 * and sends one that is whole itself. {@code LongAnswer} makes lists part by part, {@code MessageSender} sends watches and other streams,
 * and {@code BackupAnswer} a backup. All of them write through {@code AnswerWriter}, which alone waits for the client. {@code KeptParts}
 * holds parts of a list that were read ahead.
 * {@code Unread} counts what a client has not read, in the pool for responses.
 */
@NullMarked
package io.trivet.server.http.answer;

import org.jspecify.annotations.NullMarked;
