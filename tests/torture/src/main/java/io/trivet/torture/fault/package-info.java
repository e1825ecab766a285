/** What a fault is, a plan for faults, and the code that runs the plan. The faults are in the packages below. */
@NullMarked
package io.trivet.torture.fault;

import org.jspecify.annotations.NullMarked;
