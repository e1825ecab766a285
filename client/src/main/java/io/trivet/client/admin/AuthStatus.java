package io.trivet.client.admin;

import java.util.List;
import java.util.Objects;

/**
 * Which members require tokens. A member that is unreachable is in neither list.
 *
 * @param requirement {@code stored} if the cluster requires tokens whatever a member's configuration says; otherwise {@code none} or
 *     {@code cleared}
 * @param usersEnabled whether {@code etcdctl auth enable} is in effect, which also makes every member require tokens
 * @param withRootToken the IDs of the members whose configuration has a root token
 * @param withoutRootToken the IDs of those whose configuration has none
 */
public record AuthStatus(
        String requirement, boolean usersEnabled, List<String> withRootToken, List<String> withoutRootToken) {
    /** Creates the record, with copies of the collections. */
    public AuthStatus {
        Objects.requireNonNull(requirement, "requirement");
        withRootToken = List.copyOf(withRootToken);
        withoutRootToken = List.copyOf(withoutRootToken);
    }
}
