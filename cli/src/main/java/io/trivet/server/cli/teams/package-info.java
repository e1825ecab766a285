/** The commands that give a team its tokens and its quota. */
@NullMarked
package io.trivet.server.cli.teams;

import org.jspecify.annotations.NullMarked;
