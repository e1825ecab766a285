package io.trivet.server.archive.replay;

import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.backup.Progress;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The context that all replays of one command share.
 *
 * @param notes receives warnings for the operator, each a sentence
 */
public record ReplaySession(
        Archive archive, WorkDirectory work, Progress progress, Consumer<String> notes, InstantSource clock) {}
