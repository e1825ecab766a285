/** Long values in memory, outside the heap. */
@NullMarked
package io.trivet.statemachine.cache;

import org.jspecify.annotations.NullMarked;
