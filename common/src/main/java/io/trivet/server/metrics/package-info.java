/** The metrics of all packages, and their export to Prometheus. */
@NullMarked
package io.trivet.server.metrics;

import org.jspecify.annotations.NullMarked;
