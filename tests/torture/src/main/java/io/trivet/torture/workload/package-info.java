/** Load whose calls and responses are recorded. */
@NullMarked
package io.trivet.torture.workload;

import org.jspecify.annotations.NullMarked;
