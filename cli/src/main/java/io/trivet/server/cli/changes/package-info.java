/** The commands that show, apply and undo the changes of a prefix. */
@NullMarked
package io.trivet.server.cli.changes;

import org.jspecify.annotations.NullMarked;
