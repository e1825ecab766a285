package io.trivet.server.backup;

/** What a restore does with the tokens and users of a backup. */
public enum TokenChoice {
    /** They work again, as they were when the backup was made. */
    KEEP,
    /** They are left out. A cluster that required tokens still does. */
    DROP
}
