/** Reads the changes of a key or a prefix, newest first, with their times and authors. */
@NullMarked
package io.trivet.statemachine.history;

import org.jspecify.annotations.NullMarked;
