package io.trivet.server.memory;

import io.trivet.server.memory.Client.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Clients that send their requests on a thread each. The last byte of each client waits for {@link #finish}. */
final class Crowd implements AutoCloseable {
    private final List<Client> clients = new ArrayList<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    void add(Client client, List<Request> requests) {
        clients.add(client);
        Thread.startVirtualThread(() -> {
            try {
                for (Request request : requests.subList(0, requests.size() - 1)) {
                    client.send(request, () -> {});
                }
                client.send(requests.getLast(), finished::join);
            } catch (IOException closed) {
                return; // by an overloaded node, or by close
            }
        });
    }

    void finish() {
        finished.complete(null);
    }

    int connections() {
        return clients.size();
    }

    long progress() {
        return clients.stream().mapToLong(Client::progress).sum();
    }

    @Override
    public void close() throws IOException {
        for (Client client : clients) {
            client.close();
        }
        finish();
    }
}
