/** {@code bin/bench archive}: what archiving costs, and how fast an archive is replayed. */
@NullMarked
package io.trivet.bench.load.archive;

import org.jspecify.annotations.NullMarked;
