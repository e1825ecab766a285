/**
 * Drives every measurement. A command only says which load each system gets in a turn, and what is printed.
 *
 * <ol>
 *   <li>{@code Benchmark} runs a command, and gives the verdict on the responses.
 *   <li>The {@code Driver} starts each system as a {@code Contender}, gives them turns, and stops them.
 *   <li>A {@code Contender} is filled, warmed up and measured under a {@code Load}.
 *   <li>{@code Rounds} collects the turns for the report.
 * </ol>
 */
@NullMarked
package io.trivet.bench.load.driver;

import org.jspecify.annotations.NullMarked;
