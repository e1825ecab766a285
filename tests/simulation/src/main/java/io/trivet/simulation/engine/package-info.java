/** One thread, one clock and one random seed for all that happens in a run. */
@NullMarked
package io.trivet.simulation.engine;

import org.jspecify.annotations.NullMarked;
