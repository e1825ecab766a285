/**
 * {@link Migrator} copies a running etcd; see decision 0032. Everything runs on the command's thread, except the reader
 * of a {@link Watch}.
 *
 * <ol>
 *   <li>{@link Mirror} closes the cluster for writes, and copies the keys page by page. It applies etcd's changes to
 *       the keys already copied, so a compaction of etcd does not stop it.
 *   <li>It then replays each of etcd's revisions. When it cannot, it copies again what differs.
 *   <li>{@link FinishTask} runs a {@link CopyVerifier}, waits until etcd is {@link ClientWriteDetector}, and opens the cluster.
 * </ol>
 *
 * <p>etcd keeps serving its clients meanwhile: {@link Pages} and {@link Changes} bound what a request costs it.
 *
 * <p>The position of a migration is stored in the cluster, so the command keeps no state.
 */
@NullMarked
package io.trivet.server.migrate;

import org.jspecify.annotations.NullMarked;
