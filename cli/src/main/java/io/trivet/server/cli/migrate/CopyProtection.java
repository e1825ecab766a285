package io.trivet.server.cli.migrate;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.AuthStatus;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.config.Installation;
import io.trivet.server.migrate.AnonymousAccess;
import io.trivet.server.migrate.CallException;
import io.trivet.server.migrate.Migrator;
import io.trivet.server.migrate.Peer;
import io.trivet.statemachine.command.TokenRequirement;

/** Refuses to copy an etcd that keeps strangers out into a cluster that does not. */
record CopyProtection(SourceOptions source, Endpoints endpoints, Peer etcd, Peer cluster, TrivetClient client)
        implements Migrator.Precondition {
    @Override
    public void require() throws CallException, InterruptedException {
        if (!source.hasCredentials(endpoints)
                || AnonymousAccess.at(source.stranger(etcd, endpoints)) == AnonymousAccess.READS) {
            return;
        }
        String why = whyOpen();
        if (!why.isEmpty() && !requiresCertificates()) {
            throw CallException.refused("etcd requires authentication, but " + why
                    + ", so anyone could read the copy. Enable tokens on all members ("
                    + Installation.file("docs/tokens.md") + "), or accept that with --allow-open");
        }
    }

    private boolean requiresCertificates() throws InterruptedException {
        return endpoints.hasCertificate()
                && AnonymousAccess.at(new Peer(Peer.TRIVET, cluster.nodes(), endpoints.anonymousTls(), () -> "", null))
                        == AnonymousAccess.CANNOT_CONNECT;
    }

    /** Returns an empty text only if every member is known to require tokens. */
    private String whyOpen() {
        ClusterStatus status = client.status();
        AuthStatus auth = status.auth();
        if (auth.usersEnabled() || auth.requirement().equals(TokenRequirement.STORED.word())) {
            return "";
        } else if (!auth.withoutRootToken().isEmpty()) {
            return "the cluster lets every client in at " + String.join(", ", auth.withoutRootToken());
        }
        return status.members().stream()
                .map(ClusterStatus.Member::id)
                .filter(id -> !auth.withRootToken().contains(id))
                .findFirst()
                .map(id -> id + " has not reported that it requires tokens")
                .orElse("");
    }
}
