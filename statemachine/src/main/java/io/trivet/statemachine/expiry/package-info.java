/** The rows for everything that expires: deadlines, leases, and the index and the queues of locks. */
@NullMarked
package io.trivet.statemachine.expiry;

import org.jspecify.annotations.NullMarked;
