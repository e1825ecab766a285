/** Measures what processes use: CPU time, memory and allocations. Warms them up until their JIT compilers are idle. */
@NullMarked
package io.trivet.bench.load.measure;

import org.jspecify.annotations.NullMarked;
