/**
 * Ages a cluster, and fails if anything grows with its age. All classes are tests.
 *
 * <ol>
 *   <li>{@code AgingIT} starts a JVM for each {@code Profile}, with a wall clock of its own.
 *   <li>There, {@code Aging} runs the nodes and their clients day by day. The {@code Calendar} skips each night.
 *   <li>It takes a {@code Census} in the middle and at the end. Each {@code Resource} says by how much the two may differ.
 * </ol>
 */
@NullMarked
package io.trivet.aging;

import org.jspecify.annotations.NullMarked;
