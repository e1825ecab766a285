package io.trivet.statemachine.command;

/**
 * What a build understands of log entries, of the store that they make, and of messages between members. A cluster has a level
 * too, which its store keeps: the leader raises it by {@link Command.RaiseLevel} once every member's build is as high, and only
 * then writes what needs it. Until then everything on disk is as the older builds write and read it.
 *
 * <ol>
 *   <li>the first release, whose messages do not tell a level
 *   <li>{@link Command.RaiseLevel}, {@link Command.Transaction}, {@link IdempotencyKey}, records with the time of their write
 *   <li>everything with a time limit: {@link Lifetime}, leases, locks, and the cluster's time in log entries
 *   <li>tokens, and writes that are done only while one is as it was
 *   <li>the third release: log entries that can all have the cluster's time, so that no wall clock decides anything; a store
 *       without any write is at revision 1, transactions can say all that etcd's can, and members can be observers
 *   <li>the fourth release: leases and locks have their whole time again when a leader begins, the changes of a transaction
 *       have the order of its operations, and there are users and roles
 *   <li>the fifth release: {@link Command.TakeOver}, which raises a store of any level to this one; members ask each other
 *       for their metrics
 *   <li>the sixth release: long values are stored apart from their rows, locks have an index, replicas are compared by {@link Command.Check},
 *       and etcd is copied by {@link Command.Migrate}
 *   <li>the eighth release: a {@link MigrationStep.Abort} that deletes records takes a revision, the token of a
 *       {@link Command.Compact} is checked, and a token can have {@link Permission.Access#BACKUP}
 *   <li>the ninth release: a request to the leader for a change of the members or the leader names the client's token, and can change
 *       a member's address for clients; {@link Command.Expire} deletes old idempotency results; a {@link Command.Compact} can be automatic, and
 *       the store notes how far clients have compacted; a {@link MigrationStep.Abort} deletes fewer records if their keys are long
 * </ol>
 */
public final class Level {
    /** That of a new cluster. */
    public static final int OLDEST = 1;

    /** From which on there are transactions, and records have a time. */
    public static final int TRANSACTIONS = 2;

    /** From which on records and leases can end by themselves. */
    public static final int EXPIRY = 3;

    /** From which on there are tokens. */
    public static final int TOKENS = 4;

    /** That of the third release. */
    public static final int THIRD_RELEASE = 5;

    /** That of the fourth release. */
    public static final int FOURTH_RELEASE = 6;

    /** That of the fifth release. */
    public static final int FIFTH_RELEASE = 7;

    /** That of the sixth and the seventh release. */
    public static final int SIXTH_RELEASE = 8;

    /** That of the eighth release. */
    public static final int EIGHTH_RELEASE = 9;

    /** The level of the ninth release. */
    public static final int NINTH_RELEASE = 10;

    /** That of this build. */
    public static final int NEWEST = NINTH_RELEASE;

    private Level() {}
}
