package io.trivet.server.raft.takeover;

import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the log entries that the store has not applied. They may be committed, and after a takeover they are.
 *
 * @param applied the index that the store had applied
 * @param lastOfTerms the last entry of each term, oldest first
 * @param membership the members once the store has applied them all
 * @param committed the members before the last change: a leader changes only a list that it has applied
 * @param wallMillis the leader's clock at the last write
 * @param clusterMillis the cluster's latest time
 * @param accountChanges the commands that change tokens, users, roles or whether tokens are required, by their index
 */
record LogTail(
        long applied,
        List<EntryId> lastOfTerms,
        Membership membership,
        Membership committed,
        long wallMillis,
        long clusterMillis,
        List<Map.Entry<Long, Command>> accountChanges) {

    /** Reads the entries up to an index. Null when a leader or a snapshot has removed one meanwhile. */
    static @Nullable LogTail read(RaftLog log, long lastIndex, Store store) {
        long applied = store.appliedIndex();
        Membership membership = store.membership();
        Membership committed = membership;
        long wallMillis = store.wallMillis();
        long clusterMillis = store.time().millis();
        TreeMap<Long, EntryId> lastOfTerms = new TreeMap<>();
        List<Map.Entry<Long, Command>> accountChanges = new ArrayList<>();
        for (long index = Math.max(applied + 1, log.firstIndex()); index <= lastIndex; index++) {
            RaftEntry entry = log.entry(index);
            if (entry == null) {
                return null;
            }
            lastOfTerms.put(entry.id().term(), entry.id());
            if (entry.proposal() != null) {
                Proposal proposal = ProposalCodec.decode(entry.proposal());
                wallMillis = proposal.wallMillis();
                clusterMillis = Math.max(clusterMillis, proposal.clusterMillis());
                for (Write write : proposal.writes()) {
                    Membership before = membership;
                    membership = after(before, write.command(), index);
                    committed = membership.index() > before.index() ? before : committed;
                    if (changesAccounts(write.command())) {
                        accountChanges.add(Map.entry(index, write.command()));
                    }
                }
            }
        }
        return new LogTail(
                applied,
                List.copyOf(lastOfTerms.values()),
                membership,
                committed,
                wallMillis,
                clusterMillis,
                accountChanges);
    }

    /** The members once the store has applied the command at an index. */
    private static Membership after(Membership before, Command command, long index) {
        Membership next = null;
        if (command instanceof Command.TakeOver takeOver) {
            next = takeOver.membership();
        } else if (command instanceof Command.ChangeMembers change
                && change.membership().index() == before.index()) {
            next = change.membership();
        }
        return next == null ? before : new Membership(index, next.members(), next.removed());
    }

    private static boolean changesAccounts(Command command) {
        return command instanceof Command.DeleteToken
                || command instanceof Command.ChangeToken
                || command instanceof Command.RequireTokens
                || command instanceof Command.ChangeAccounts;
    }

    /** Whether an entry turns tokens on, or creates the user root, after which they can be turned on. */
    boolean mayEnableTokens() {
        return accountChanges.stream().map(Map.Entry::getValue).anyMatch(LogTail::mayEnableTokens);
    }

    private static boolean mayEnableTokens(Command command) {
        return command instanceof Command.RequireTokens require
                ? require.requirement() == TokenRequirement.STORED
                : command instanceof Command.ChangeAccounts accounts && mayEnableTokens(accounts.change());
    }

    private static boolean mayEnableTokens(AccountChange change) {
        return change instanceof AccountChange.PutUser user
                ? user.name().equals(AccountChange.Role.ROOT) && user.login().isRoot()
                : change instanceof AccountChange.Enable enable && enable.isOn();
    }

    /**
     * Whether a token was revoked or changed after a version of it, or has expired.
     *
     * @param stored the store's accounts, which may be older than that version
     */
    boolean isInvalid(TokenVersion version, Accounts stored, long nowMillis) {
        Token token = stored.tokens().get(version.id());
        if (applied >= version.number()) {
            ExpiryTime expiry = token == null ? null : token.expiry();
            if (token == null
                    || !stored.version(token).equals(version)
                    || (expiry != null && expiry.left(nowMillis) == 0)) {
                return true;
            }
        }
        return accountChanges.stream()
                .anyMatch(
                        entry -> entry.getKey() > version.number() && mayChange(entry.getValue(), version.id(), token));
    }

    /** @param token null if the store does not have it yet */
    private static boolean mayChange(Command command, String id, @Nullable Token token) {
        if (command instanceof Command.DeleteToken delete) {
            return delete.id().equals(id);
        } else if (command instanceof Command.ChangeToken changed) {
            return changed.id().equals(id);
        } else if (command instanceof Command.RequireTokens) {
            return false;
        }
        AccountChange change = ((Command.ChangeAccounts) command).change();
        return switch (change) {
            case AccountChange.PutUser put -> put.id().equals(id);
            case AccountChange.DeleteUser delete -> delete.id().equals(id);
            case AccountChange.PutRole put -> mayHaveRole(token, put.role().name());
            case AccountChange.DeleteRole delete -> mayHaveRole(token, delete.name());
            default -> false;
        };
    }

    private static boolean mayHaveRole(@Nullable Token token, String role) {
        AccountChange.Login login = token == null ? null : token.login();
        return token == null || (login != null && login.roles().contains(role));
    }
}
