/** {@code bin/bench commands}: what a run of the command line costs. */
@NullMarked
package io.trivet.bench.load.commands;

import org.jspecify.annotations.NullMarked;
