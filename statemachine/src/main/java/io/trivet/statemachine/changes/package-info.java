/** Reads the changes of each revision, from a given revision on. */
@NullMarked
package io.trivet.statemachine.changes;

import org.jspecify.annotations.NullMarked;
