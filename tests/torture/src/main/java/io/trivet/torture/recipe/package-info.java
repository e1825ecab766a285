/** Clients that check what the Java client's registrations and caches claim. Its elections compete with the lock clients. */
@NullMarked
package io.trivet.torture.recipe;

import org.jspecify.annotations.NullMarked;
