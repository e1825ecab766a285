/** A run: the steps that follow from its seed, and what its clients were answered. */
@NullMarked
package io.trivet.simulation.run;

import org.jspecify.annotations.NullMarked;
