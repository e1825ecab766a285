/** Files and directories: syncing them, reading them past the page cache, and limiting the space that they take. */
@NullMarked
package io.trivet.statemachine.disk;

import org.jspecify.annotations.NullMarked;
