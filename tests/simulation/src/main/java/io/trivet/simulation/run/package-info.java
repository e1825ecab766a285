/** A run: the steps that follow from its seed, and the responses that its clients received. */
@NullMarked
package io.trivet.simulation.run;

import org.jspecify.annotations.NullMarked;
