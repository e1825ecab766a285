/** Clients whose records end by themselves, and the check of when they did. */
@NullMarked
package io.trivet.torture.expiry;

import org.jspecify.annotations.NullMarked;
