package io.trivet.server.sabotage;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import net.bytebuddy.asm.Advice;

/** The archiver changes a bit in some values. No condition reads them, so all revisions stay, and only a digest shows it. */
public final class DifferentArchive {
    private DifferentArchive() {}

    @Advice.OnMethodEnter
    static void change(@Advice.Argument(value = 2, readOnly = false) ByteBuffer writes) {
        writes = changed(writes);
    }

    /** The same entry with other values. */
    public static ByteBuffer changed(ByteBuffer entry) {
        Proposal proposal = ProposalCodec.decode(entry);
        for (Write write : proposal.writes()) {
            if (write.command() instanceof Command.Put put
                    && new String(put.key(), StandardCharsets.UTF_8).matches("(hot|cold)/.*")) {
                put.value()[0] ^= (byte) 1;
            }
        }
        return ByteBuffer.wrap(ProposalCodec.encode(proposal, Level.NEWEST));
    }
}
