/** Text that the tools show to people, or read from them. */
@NullMarked
package io.trivet.server.text;

import org.jspecify.annotations.NullMarked;
