/**
 * The format of an archive: backups of the store, called <i>bases</i>, and the log between them in <i>segments</i>.
 * Objects are immutable, and their names alone show what can be restored. Every later release can read what this one
 * writes.
 */
@NullMarked
package io.trivet.server.archive;

import org.jspecify.annotations.NullMarked;
