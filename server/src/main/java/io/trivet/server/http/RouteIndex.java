package io.trivet.server.http;

import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request. Immutable. */
final class RouteIndex {
    private final Map<String, List<Route>> byPath = new HashMap<>();

    /** The routes that open a WebSocket. They have no method, so no other request finds them. */
    private final Map<String, Route> webSockets = new HashMap<>();

    /** The routes whose path ends with a key. */
    private final List<Route> withKey = new ArrayList<>();

    RouteIndex(List<Route> routes) {
        for (Route route : routes) {
            if (route.methods().isEmpty()) {
                webSockets.put(route.path(), route);
            } else if (route.hasKey()) {
                withKey.add(route);
            } else {
                byPath.computeIfAbsent(route.path(), path -> new ArrayList<>()).add(route);
            }
        }
    }

    /** The route for the handshake of a WebSocket; null when there is none at that path. */
    @Nullable Route webSocket(String path) {
        return webSockets.get(path);
    }

    /**
     * The route for a method and a path as it was sent; null when there is nothing at that path.
     *
     * @throws ProblemException 405 when other methods are served there
     */
    @Nullable Route find(String method, String path) {
        Set<String> allowed = new TreeSet<>();
        for (Route route : byPath.getOrDefault(path, List.of())) {
            if (route.methods().contains(method)) {
                return route;
            }
            allowed.addAll(route.methods());
        }
        for (Route route : withKey) {
            if (route.matches(path)) {
                if (route.methods().contains(method)) {
                    return route;
                }
                allowed.addAll(route.methods());
            }
        }
        if (allowed.isEmpty()) {
            return null;
        }
        throw ErrorResponses.methodNotAllowed(method, String.join(", ", allowed));
    }
}
