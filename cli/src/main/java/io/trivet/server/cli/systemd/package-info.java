/**
 * A node as a service of systemd. Apart from the check for missing disks, none of it is used unless systemd's
 * environment variables ask for it.
 *
 * <ol>
 *   <li>{@link ServiceMounts} refuses a data directory that the sandbox or a missing disk would cause to be lost.
 *   <li>{@link Journal} gives log lines their priorities.
 *   <li>{@link Notifier} reports the completed startup, the status and the watchdog's keep-alive, through a
 *       {@link NotifySocket}.
 *   <li>{@link Liveness} decides whether the node is frozen.
 * </ol>
 */
@NullMarked
package io.trivet.server.cli.systemd;

import org.jspecify.annotations.NullMarked;
