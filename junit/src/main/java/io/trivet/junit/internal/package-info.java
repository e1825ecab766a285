/** Runs in the server's class loader, and cannot be loaded by another one. Not public API. */
@NullMarked
package io.trivet.junit.internal;

import org.jspecify.annotations.NullMarked;
