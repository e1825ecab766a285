package io.trivet.server.cli.takeover;

import io.trivet.client.admin.Takeover;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.text.Text;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The two questions before a takeover. Each is a whole line, so that it also reads well when the input comes from a
 * pipe.
 */
final class TakeoverPrompts {
    private final BufferedReader in;
    private final Consumer<String> out;

    TakeoverPrompts(InputStream in, Consumer<String> out) {
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.out = out;
    }

    /**
     * Returns only if the operator names exactly the lost members, and confirms.
     *
     * @param named the lost members from the command line; null to prompt for them
     */
    void require(Takeover plan, @Nullable List<String> named) throws ClusterException {
        List<String> lost = named != null
                ? named
                : MemberLists.parse(prompt("Make sure that the lost members do not run. Then type their names:"));
        for (String name : lost) {
            if (plan.members().contains(name)) {
                throw refusal(name + " responds, so it is not lost");
            } else if (!plan.lost().contains(name)) {
                throw refusal("there is no member " + Text.line(name));
            }
        }
        if (!MemberLists.areSame(lost, plan.lost())) {
            throw refusal("not all lost members were named");
        }
        String agreed = prompt("Take over without them? This cannot be undone. Type yes or no:");
        if (!agreed.equalsIgnoreCase("yes") && !agreed.equalsIgnoreCase("y")) {
            throw refusal("the answer was not yes");
        }
    }

    private String prompt(String question) throws ClusterException {
        out.accept(question);
        String line;
        try {
            line = in.readLine();
        } catch (IOException e) { // such as under nohup
            line = null;
        }
        if (line == null) {
            throw refusal("the input ended before the answer; a script gives --yes and --lost");
        }
        return line.strip();
    }

    private static ClusterException refusal(String reason) {
        return new ClusterException("no takeover: " + reason);
    }
}
