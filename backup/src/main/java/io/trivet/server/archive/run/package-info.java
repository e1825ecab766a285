/**
 * The archiver. Each of these parts is a {@link io.trivet.server.archive.run.Loop} with a thread of its own, so that none waits for another:
 *
 * <ol>
 *   <li>{@code LogFollower} reads the log from a member, and writes encrypted segments to the {@code Spool}.
 *   <li>The {@code Spool} uploads them in order.
 *   <li>{@code BaseTask} saves, verifies, encrypts and uploads a backup when one is due.
 *   <li>{@code BucketCheckTask} checks that the newest base and the log after it are still there.
 *   <li>{@code ForkPoll} checks whether a copy of the cluster archives in the timeline. Then the follower leaves it, and records a fork.
 *   <li>{@code RetentionTask} lists the timeline again, and deletes what has expired.
 *   <li>{@code Archiver} reports to the members its timeline, and up to when the archive is complete.
 * </ol>
 *
 * <p>They share the {@code TimelineSession} of the current timeline. The bucket is the only state that outlasts the process: after kill -9 the
 * archiver resumes at the furthest object. So a base is uploaded only after the log up to it. Names do not prove that older
 * objects are intact, so each session needs a base of its own.
 */
@NullMarked
package io.trivet.server.archive.run;

import org.jspecify.annotations.NullMarked;
