/** The command lines of {@code bin/torture}, {@code bin/simulate} and {@code bin/bench}. */
@NullMarked
package io.trivet.torture.options;

import org.jspecify.annotations.NullMarked;
