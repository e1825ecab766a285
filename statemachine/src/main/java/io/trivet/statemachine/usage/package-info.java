/** What fills the store: the keys and bytes of each prefix, with their history. */
@NullMarked
package io.trivet.statemachine.usage;

import org.jspecify.annotations.NullMarked;
