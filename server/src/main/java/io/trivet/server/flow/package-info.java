/**
 * Flow control: grants memory to requests, and aborts stalled transfers. It knows nothing of HTTP. {@code docs/limits.md} has the rules for operators.
 *
 * <ol>
 *   <li>A request has one reservation, until its work completes: {@link io.trivet.server.flow.RequestMemory}.
 *   <li>What does not fit waits, and connections take turns: {@link io.trivet.server.flow.Pool}.
 *   <li>One threshold defines what is small, and may use the reserve:
 *       {@link io.trivet.server.flow.FlowLimits#SMALL_BYTES}.
 *   <li>One rule says when a connection has stalled: {@link io.trivet.server.flow.Transfers}.
 *   <li>Long-lived memory has a quota of its own: {@link io.trivet.server.flow.NodeMemory#lasting}.
 *   <li>Admitted work runs to completion. Only rule 4 and the timeouts take memory back.
 * </ol>
 *
 * <p>This must hold: a request waits only for a pool that comes after all in which it holds memory. The order is requests, transactions, sorts,
 * responses, and {@link io.trivet.server.flow.RequestMemory#beforeWait} asserts it. Otherwise clients could wait for each other.
 */
@NullMarked
package io.trivet.server.flow;

import org.jspecify.annotations.NullMarked;
