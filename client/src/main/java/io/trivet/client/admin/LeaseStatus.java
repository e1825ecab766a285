package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The status of any client's lease.
 *
 * <pre>{@code
 * String lease = client.get("services/web/a").orElseThrow().lease();
 * client.leaseStatus(lease).orElseThrow().keys().forEach(System.out::println);
 * }</pre>
 *
 * @param ttl the time left until it expires, unless it is renewed
 * @param keys the keys of its records; empty in a list of leases
 */
public record LeaseStatus(String id, Duration ttl, List<String> keys) {
    /** Creates the record, with copies of the collections. */
    public LeaseStatus {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(ttl, "ttl");
        keys = List.copyOf(keys);
    }
}
