/** Clients that misbehave. */
@NullMarked
package io.trivet.torture.fault.client;

import org.jspecify.annotations.NullMarked;
