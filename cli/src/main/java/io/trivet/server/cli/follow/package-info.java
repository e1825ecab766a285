/** The commands that follow a prefix for a service: as its files, or as its environment. Keys and values are untrusted input here. */
@NullMarked
package io.trivet.server.cli.follow;

import org.jspecify.annotations.NullMarked;
