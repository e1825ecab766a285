/**
 * {@code bin/bench pair}: finds small differences between builds on a noisy machine.
 *
 * <ol>
 *   <li>A {@code Round} starts a cluster of each {@code Build}.
 *   <li>For each {@code Line}, the clusters get the same requests in short turns, so that the machine's changing speed hits all alike.
 *       A {@code Trial} counts what they cost.
 *   <li>Two processes of one build differ too, in their compiled code and their heap. So each round has new processes, and a
 *       {@code Difference} takes its error from the spread between rounds.
 * </ol>
 */
@NullMarked
package io.trivet.bench.load.pair;

import org.jspecify.annotations.NullMarked;
