/**
 * The Raft log on disk: records with consecutive indexes, in files. It knows nothing of Raft or JRaft, nor of what a
 * record contains.
 */
@NullMarked
package io.trivet.server.log;

import org.jspecify.annotations.NullMarked;
