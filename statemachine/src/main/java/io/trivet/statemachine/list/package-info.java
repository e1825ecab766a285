/** Lists and counts the records of a key range at one revision. */
@NullMarked
package io.trivet.statemachine.list;

import org.jspecify.annotations.NullMarked;
