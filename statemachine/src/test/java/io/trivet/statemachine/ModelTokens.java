package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The tokens of a {@link Model}: of each its version, and until when it lasts. */
final class ModelTokens {
    /** @param wallDeadline null unless it is stored */
    record Version(
            long number,
            @Nullable ExpiryTime expiry,
            @Nullable Long wallDeadline) {}

    final Map<String, Version> versions = new TreeMap<>();
    TokenRequirement requirement = TokenRequirement.NONE;
    private final Map<String, String> names = new TreeMap<>();
    private final Model model;

    ModelTokens(Model model) {
        this.model = model;
    }

    private boolean isOver(Version version) {
        return version.expiry() != null && model.leases.isOver(version.expiry());
    }

    boolean isCurrent(TokenVersion token) {
        Version version = versions.get(token.id());
        return version != null && version.number() == token.number() && !isOver(version);
    }

    String author(String id) {
        String name = names.getOrDefault(id, "");
        return name.isEmpty() ? id : name;
    }

    boolean allow(Write write) {
        if (write.token() != null) {
            return write.token().equals(TokenVersion.ROOT) || isCurrent(write.token());
        }
        Command command = write.command();
        return requirement != TokenRequirement.STORED
                || command instanceof Command.Expire
                || command instanceof Command.KeepWaiting
                || command instanceof Command.StoreWallDeadlines
                || command instanceof Command.RaiseLevel
                || (command instanceof Command.Compact compact && compact.revision() == 0)
                || (command instanceof Command.RequireTokens require && require.isAutomatic());
    }

    Outcome require(Command.RequireTokens command) {
        String change = requirement + " to " + command.requirement();
        if (!command.isAutomatic() || change.equals("NONE to STORED") || change.equals("CLEARED to NONE")) {
            requirement = command.requirement();
        }
        return new Outcome.TokenWritten(model.revision);
    }

    Outcome create(Command.CreateToken create) {
        expire();
        ExpiryTime expiry = create.ttlMillis() == 0 ? null : ExpiryTime.from(model.leases.time, create.ttlMillis());
        Long wallDeadline = expiry == null || model.level < 11 ? null : Long.valueOf(model.clock + create.ttlMillis());
        names.put(create.id(), create.name());
        versions.put(create.id(), new Version(model.index, expiry, wallDeadline));
        return new Outcome.TokenWritten(model.revision);
    }

    Outcome change(Command.ChangeToken change) {
        return versions.computeIfPresent(
                                change.id(), (id, old) -> new Version(model.index, old.expiry(), old.wallDeadline()))
                        == null
                ? notFound()
                : new Outcome.TokenWritten(model.revision);
    }

    Outcome store(Command.StoreWallDeadlines command) {
        command.deadlines()
                .forEach(one -> versions.computeIfPresent(
                        one.id(),
                        (id, old) -> old.expiry() == null || old.wallDeadline() != null
                                ? old
                                : new Version(old.number(), old.expiry(), one.millis())));
        return new Outcome.TokenWritten(model.revision);
    }

    Outcome delete(Command.DeleteToken delete) {
        return versions.remove(delete.id()) == null ? notFound() : new Outcome.TokenWritten(model.revision);
    }

    private Outcome notFound() {
        return new Outcome.NotPossible(model.revision, Outcome.Reason.TOKEN_NOT_FOUND, 0);
    }

    void expire() {
        versions.values().removeIf(this::isOver);
    }
}
