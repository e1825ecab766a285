/** {@code bin/bench failover}: how long writes are unavailable when a leader fails. */
@NullMarked
package io.trivet.bench.load.failover;

import org.jspecify.annotations.NullMarked;
