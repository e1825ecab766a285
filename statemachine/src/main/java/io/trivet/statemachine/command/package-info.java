/** What travels in the log: commands, memberships, and their encodings. */
@NullMarked
package io.trivet.statemachine.command;

import org.jspecify.annotations.NullMarked;
