/** Faults that break a cluster, a plan for them, and the code that runs the plan. */
@NullMarked
package io.trivet.torture.fault;

import org.jspecify.annotations.NullMarked;
