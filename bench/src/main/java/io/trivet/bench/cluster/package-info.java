/** The clusters that are put under load, and their processes on this machine. */
@NullMarked
package io.trivet.bench.cluster;

import org.jspecify.annotations.NullMarked;
