/** A load of transactions, lists and deletions of ranges, and the check of its answers. */
@NullMarked
package io.trivet.torture.multikey;

import org.jspecify.annotations.NullMarked;
