/**
 * Checks whether a history of independent keys is linearizable. For each key it searches for an order of the operations
 * that agrees with real time and with every response.
 */
@NullMarked
package io.trivet.torture.linearizability;

import org.jspecify.annotations.NullMarked;
