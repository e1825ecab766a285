/** A load of transactions, lists and deletions of ranges, and the check of its responses. */
@NullMarked
package io.trivet.torture.multikey;

import org.jspecify.annotations.NullMarked;
