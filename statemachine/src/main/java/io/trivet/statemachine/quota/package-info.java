/** Limits on the current records under a prefix, and their exact usage. */
@NullMarked
package io.trivet.statemachine.quota;

import org.jspecify.annotations.NullMarked;
