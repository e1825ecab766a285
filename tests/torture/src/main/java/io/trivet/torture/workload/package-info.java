/** Load whose calls and answers are recorded. */
@NullMarked
package io.trivet.torture.workload;

import org.jspecify.annotations.NullMarked;
