package io.trivet.server.cli.archive;

import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A test with one timeline, which has a base after entry 1. */
abstract class WithHistory {
    Commands commands;
    PlayedHistory history;
    Path firstBase;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        commands = new Commands(directory);
        history = new PlayedHistory(commands.archive, "shop/abc-1");
        firstBase = history.base();
    }

    @AfterEach
    void closeHistory() {
        history.close();
    }

    /** The time in the name of an object that ends with an entry. */
    String end(long index) {
        return history.point(index).time().toString();
    }

    /** Gives another entry in place of one, with the same stamp. */
    static UnaryOperator<Entry> replacing(long index, Command command) {
        byte[] data = ProposalCodec.encode(
                new Proposal(PlayedHistory.time(index).toEpochMilli(), index * 1000, List.of(new Write(command))),
                Level.NEWEST);
        return entry -> entry.index() == index ? new Entry(index, entry.term(), ByteBuffer.wrap(data)) : entry;
    }
}
