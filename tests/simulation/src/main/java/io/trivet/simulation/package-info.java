/** The command line of {@code bin/simulate}. */
@NullMarked
package io.trivet.simulation;

import org.jspecify.annotations.NullMarked;
