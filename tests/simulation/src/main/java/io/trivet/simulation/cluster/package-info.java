/** A cluster of real stores and services above a simulated log. */
@NullMarked
package io.trivet.simulation.cluster;

import org.jspecify.annotations.NullMarked;
