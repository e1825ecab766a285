/** What a node knows of all members without Prometheus: the last hour of their figures, and the alerts. */
@NullMarked
package io.trivet.server.monitor;

import org.jspecify.annotations.NullMarked;
