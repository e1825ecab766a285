/**
 * Commands for the records in the store, such as {@code bin/trivet get}. They write users' text as bytes in UTF-8,
 * whatever the locale, and their exit codes distinguish a negative result from a failure.
 */
@NullMarked
package io.trivet.server.cli.records;

import org.jspecify.annotations.NullMarked;
