/**
 * The formats of all releases, and the steps that run once on the data of an earlier one. {@code Start} calls {@link
 * io.trivet.server.upgrade.Upgrade}. Each step can be repeated after a crash, and changes nothing in the data of this release.
 *
 * <p>A change that all replicas must make at one index does not belong here, but in the entry that raises the level.
 */
@NullMarked
package io.trivet.server.upgrade;

import org.jspecify.annotations.NullMarked;
