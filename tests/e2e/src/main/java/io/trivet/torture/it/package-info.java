/** Tests of real processes. They are in src/test; Maven warns of a module without main code. */
@NullMarked
package io.trivet.torture.it;

import org.jspecify.annotations.NullMarked;
