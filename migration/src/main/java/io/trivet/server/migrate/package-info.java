/**
 * {@link Migrator} copies a running etcd; see decision 0032. All but the reading of a {@link Watch} runs on the command's thread.
 *
 * <ol>
 *   <li>{@link Mirror} closes the cluster for writes, and copies the keys page by page. It applies etcd's changes to what is copied, so a
 *       compaction of etcd does not stop it.
 *   <li>It then makes each revision as etcd has made it. When it cannot, it copies again what differs.
 *   <li>{@link Finish} runs a {@link Comparison}, waits until etcd is {@link Quiet}, and opens the cluster.
 * </ol>
 *
 * <p>etcd serves its programs meanwhile: {@link Pages} and {@link Changes} bound what a request costs it.
 *
 * <p>The position of a migration is in the cluster, so the command keeps nothing.
 */
@NullMarked
package io.trivet.server.migrate;

import org.jspecify.annotations.NullMarked;
