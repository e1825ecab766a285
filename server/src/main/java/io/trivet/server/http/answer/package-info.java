/** Sends answers with bounded memory, and cuts off clients that do not read. */
@NullMarked
package io.trivet.server.http.answer;

import org.jspecify.annotations.NullMarked;
