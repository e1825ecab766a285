/** What the command line gets from its process: descriptors, the bytes of arguments, and the script that started it. */
@NullMarked
package io.trivet.server.cli.process;

import org.jspecify.annotations.NullMarked;
