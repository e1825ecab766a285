/** The list of locks and elections with their holders and waiters. It only reads: {@code Locking} grants locks. */
@NullMarked
package io.trivet.statemachine.locks;

import org.jspecify.annotations.NullMarked;
