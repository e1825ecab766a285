/** The load and the faults of each run, and what must hold. */
@NullMarked
package io.trivet.simulation.scenario;

import org.jspecify.annotations.NullMarked;
