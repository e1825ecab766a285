/** Parses the command lines of this module. */
@NullMarked
package io.trivet.torture.options;

import org.jspecify.annotations.NullMarked;
