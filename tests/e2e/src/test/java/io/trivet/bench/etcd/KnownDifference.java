package io.trivet.bench.etcd;

import io.trivet.bench.etcd.Script.Step;
import java.util.List;

/**
 * An answer that may differ, and why. Each text but the reason is a regular expression for the whole.
 *
 * @param script the script's name
 * @param call the call, without its place
 * @param field the field of the answer
 * @param etcd what etcd answers
 * @param other what the other system answers
 */
record KnownDifference(String script, String call, String field, String etcd, String other, String reason) {

    private static final String ANY = ".*";
    private static final String NOTHING = "nothing";

    /** The only one that two etcds have between them. */
    static final KnownDifference COMPACTED_DELETION = new KnownDifference(
            "The compacted revision itself",
            "Receive 2",
            "\\[1\\]\\..*",
            ANY,
            ANY,
            "3.4 may leave out a deletion at the compacted revision, 3.5 leaves out the record before it");

    /** {@link RandomCalls} leaves it out. */
    static final KnownDifference PUT_AND_DELETED = new KnownDifference(
            "A key that one transaction puts and deletes",
            "Receive 1| ", // the end is a step without words
            ANY,
            ANY,
            ANY,
            "open: etcd tells watches of both changes, Trivet of the last one of a key in a revision");

    /** Those between the versions of etcd first: 3.5 decides, and Debian 12 has 3.4.23. Then those of Trivet. */
    static final List<KnownDifference> ALL = List.of(
            new KnownDifference(
                    ANY,
                    "Status ?|GET /version|POST /v3/maintenance/status.*",
                    "(body\\.)?(version|etcdserver|etcdcluster)",
                    ANY,
                    ".*3\\.5\\.\\d+.*",
                    "clients want 3.5.24 or later"),
            new KnownDifference(
                    ANY,
                    "Status ?|POST /v3/maintenance/status.*",
                    "(body\\.)?(storageVersion|dbSizeQuota)",
                    NOTHING,
                    ANY,
                    "these fields are of 3.6"),
            new KnownDifference(
                    ANY,
                    "Alarm ?|POST /v3/maintenance/alarm.*",
                    "(body\\.)?header.*",
                    NOTHING,
                    ANY,
                    "3.4 leaves out the header"),
            new KnownDifference(ANY, "AuthStatus ?|POST /v3/auth/status.*", ANY, ANY, ANY, "3.4 has no such call"),
            new KnownDifference(ANY, "GET /health", "body\\.reason", NOTHING, "\"\"", "3.4 has no such field"),
            new KnownDifference(
                    ANY, "POST .*", "status", "412", "400", "3.5 has another status for a failed precondition"),
            COMPACTED_DELETION,
            PUT_AND_DELETED,
            new KnownDifference(
                    ANY,
                    "MemberList.*|POST /v3/cluster/member/list.*",
                    "(body\\.)?(header\\.revision|members\\[[12]\\].*)",
                    NOTHING,
                    ANY,
                    "there are three nodes beside one etcd, and each header has a revision"),
            new KnownDifference(
                    ".*past is gone",
                    "Receive 2",
                    "\\[1\\].*header\\.revision",
                    NOTHING,
                    ANY,
                    "each header has a revision"),
            new KnownDifference(
                    "Malformed requests",
                    "POST .*",
                    "body\\.(error|message)",
                    ANY,
                    ANY,
                    "the texts of Go's parser for JSON say nothing to other clients"),
            new KnownDifference(
                    "Negative IDs", ANY, ANY, ANY, ANY, "an ID of a lease is a positive number in /v1, too"),
            new KnownDifference(
                    "A lock belongs to a lease|An election",
                    ANY,
                    "grpc-status",
                    "UNKNOWN",
                    "NOT_FOUND|INVALID_ARGUMENT",
                    "these codes say more"),
            new KnownDifference("More operations", "Txn .*", ANY, ANY, ANY, "limits.max_operations is larger"),
            new KnownDifference(
                    "Larger requests|A put of a key above the limit",
                    ANY,
                    ANY,
                    ANY,
                    ANY,
                    "limits.* count keys and values, not requests"),
            new KnownDifference(
                    "The revision before the compacted one, in a transaction",
                    "Txn .*",
                    ANY,
                    ANY,
                    ANY,
                    "the store still knows that revision"),
            new KnownDifference(
                    "A limit and a target without an order",
                    "Range .*",
                    "kvs.*",
                    ANY,
                    ANY,
                    "etcd sorts only as many records as it needs for the answer"),
            new KnownDifference(
                    "random calls",
                    ANY,
                    "grpc-status",
                    "INVALID_ARGUMENT|NOT_FOUND|OUT_OF_RANGE",
                    "INVALID_ARGUMENT|NOT_FOUND|OUT_OF_RANGE",
                    "open: with several reasons to refuse a transaction, etcd names another one"),
            new KnownDifference("random calls", ANY, "grpc-message", "etcdserver: .*", "etcdserver: .*", "the same"),
            new KnownDifference(
                    "JSON that does not mean what it says",
                    "POST .*",
                    "status",
                    "200",
                    "400",
                    "etcd ignores unknown and repeated fields, unknown numbers of enums, and an operand of another target"),
            new KnownDifference(
                    "JSON that does not mean what it says", "POST .*", "body.*", ANY, ANY, "a result beside an error"),
            new KnownDifference("Unknown names", ANY, ANY, ANY, ANY, "open: etcd answers 404 and 405 as text"),
            new KnownDifference(
                    ANY, "GET /health", "Content-Type", ANY, ANY, "open: etcd sends its JSON as text/plain"));

    boolean covers(String name, Step step, String path, String expected, String actual) {
        return name.matches(script)
                && (step.verb() + " " + step.text()).matches(call)
                && path.matches(field)
                && expected.matches(etcd)
                && actual.matches(other);
    }
}
