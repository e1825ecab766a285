/** The outcomes of commands, and their encoding. */
@NullMarked
package io.trivet.statemachine.outcome;

import org.jspecify.annotations.NullMarked;
