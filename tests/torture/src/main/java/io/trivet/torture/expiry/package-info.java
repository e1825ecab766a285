/** Clients whose records expire, and the check of when they did. */
@NullMarked
package io.trivet.torture.expiry;

import org.jspecify.annotations.NullMarked;
