/** What several commands share: their output, whom to ask, and how numbers and times are written. */
@NullMarked
package io.trivet.server.cli.options;

import org.jspecify.annotations.NullMarked;
