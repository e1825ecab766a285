/**
 * The format of an archive: backups of the store, the <i>bases</i>, and the log between them in <i>segments</i>. Objects never change, and
 * their names alone tell what can be restored. Every later release reads what this one writes.
 */
@NullMarked
package io.trivet.server.archive;

import org.jspecify.annotations.NullMarked;
