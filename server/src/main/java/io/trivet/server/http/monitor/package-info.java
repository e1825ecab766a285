/** The alerts, the history of the last hour, and the load of all members, as JSON. */
@NullMarked
package io.trivet.server.http.monitor;

import org.jspecify.annotations.NullMarked;
