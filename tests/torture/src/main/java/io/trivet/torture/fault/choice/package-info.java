/** All faults by name, and those of them that a machine permits. */
@NullMarked
package io.trivet.torture.fault.choice;

import org.jspecify.annotations.NullMarked;
