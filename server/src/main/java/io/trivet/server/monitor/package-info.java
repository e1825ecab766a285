/** Monitoring without Prometheus: the last hour of all members' figures, and the alerts. */
@NullMarked
package io.trivet.server.monitor;

import org.jspecify.annotations.NullMarked;
