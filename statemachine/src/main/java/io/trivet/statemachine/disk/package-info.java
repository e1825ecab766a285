/** Files and directories: how they are synced, how they are read from the disk itself, and how much space they may take. */
@NullMarked
package io.trivet.statemachine.disk;

import org.jspecify.annotations.NullMarked;
