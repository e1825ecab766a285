package io.trivet.server.cli;

import io.trivet.client.admin.AuthStatus;
import io.trivet.server.config.Installation;
import io.trivet.statemachine.command.TokenRequirement;
import java.util.ArrayList;
import java.util.List;

/** What {@code trivet status} says about authentication. */
final class AuthText {
    private AuthText() {}

    /** Returns no lines for a cluster that is open everywhere. */
    static List<String> of(AuthStatus auth) {
        boolean isStored = auth.requirement().equals(TokenRequirement.STORED.word());
        if (!isStored && auth.withRootToken().isEmpty()) {
            return auth.usersEnabled() ? List.of("tokens: required by etcdctl auth enable") : List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add("tokens: " + (isStored ? "required; the cluster has stored that" : notStored(auth)));
        for (String member : auth.withoutRootToken()) {
            lines.add(member + " has no root token"
                    + (isStored || auth.usersEnabled() ? ", but requires tokens" : ", and lets every client in"));
        }
        return lines;
    }

    private static String notStored(AuthStatus auth) {
        String required = auth.usersEnabled()
                ? "required by etcdctl auth enable, and by members with a root token; "
                : "required only by members with a root token; ";
        if (auth.requirement().equals(TokenRequirement.CLEARED.word())) {
            return required + "the stored requirement was cleared, and " + Installation.command("auth require")
                    + " stores it again";
        }
        return required + "the cluster stores that once all members run with one";
    }
}
