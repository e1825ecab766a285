/** Clients that take locks from each other, and the check that each lock has one holder. */
@NullMarked
package io.trivet.torture.lock;

import org.jspecify.annotations.NullMarked;
