/**
 * The configuration of a node. {@link io.trivet.server.config.Settings} is the table of all keys. The rest reads a YAML
 * file and overrides according to that table, and reports all errors at once.
 */
@NullMarked
package io.trivet.server.config;

import org.jspecify.annotations.NullMarked;
