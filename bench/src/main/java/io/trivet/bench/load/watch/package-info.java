/** {@code bin/bench watch}: how many events per second watchers receive, and how soon. */
@NullMarked
package io.trivet.bench.load.watch;

import org.jspecify.annotations.NullMarked;
