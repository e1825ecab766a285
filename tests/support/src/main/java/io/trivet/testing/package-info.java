/** What all modules need to run their tests. */
@NullMarked
package io.trivet.testing;

import org.jspecify.annotations.NullMarked;
