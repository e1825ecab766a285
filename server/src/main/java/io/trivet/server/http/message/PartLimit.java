package io.trivet.server.http.message;

import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig.Limits;

/**
 * How many parts a client's message may have. A part is an element of a list, such as an operation. It can be two bytes
 * long and take hundreds when decoded, so parts are counted before anything is decoded.
 *
 * @param perLevel the limit for what is counted together: a list of {@code /v1}, or the lists of one transaction of etcd without
 *     those of nested ones
 * @param total the limit for all lists at all levels
 */
public record PartLimit(long perLevel, long total) {
    /** The limit for a message that is decoded without a reservation, as the filters of a watch are. */
    public static final PartLimit FEW = of(100);

    public static PartLimit of(long total) {
        return new PartLimit(Long.MAX_VALUE, total);
    }

    /** The limit for a transaction of {@code /v1}, each of whose lists may have {@code limits.max_operations}. */
    public static PartLimit ofTransaction(Limits limits, MemoryBudget memory) {
        return new PartLimit(
                limits.maxOperations(), ofEtcdTransaction(limits, memory).total());
    }

    /** The limit for a transaction of etcd's API. The heap sets the total, but never below three full lists. */
    public static PartLimit ofEtcdTransaction(Limits limits, MemoryBudget memory) {
        long perLevel = 3L * limits.maxOperations();
        return new PartLimit(perLevel, Math.max(perLevel, memory.maxTransactionParts()));
    }

    /**
     * Checks the parts that are counted so far.
     *
     * @throws ProblemException 400 for too many in one level, or 413 for too many in all
     */
    public void check(long inLevel, long inAll) {
        if (inLevel > perLevel) {
            throw ErrorResponses.badRequest(
                    "too_many_operations",
                    "a transaction has at most " + perLevel
                            + " comparisons or operations in a list (limits.max_operations)");
        } else if (inAll > total) {
            throw ErrorResponses.tooLarge("the decoded request would not fit into this node's heap");
        }
    }
}
