/** Clients that watch all changes, and the check of what they received. */
@NullMarked
package io.trivet.torture.watch;

import org.jspecify.annotations.NullMarked;
