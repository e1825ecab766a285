/** Files and directories: how they are synced, and how they are read from the disk itself. */
@NullMarked
package io.trivet.statemachine.disk;

import org.jspecify.annotations.NullMarked;
