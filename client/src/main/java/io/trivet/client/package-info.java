/**
 * The Java client of Trivet's HTTP API. Begin with {@link io.trivet.client.TrivetClient}:
 *
 * <pre>{@code
 * try (TrivetClient client = TrivetClient.builder("http://10.0.0.1:8001", "http://10.0.0.2:8001").build()) {
 *     client.put("config/db", "primary=db1");
 *     String value = client.get("config/db").orElseThrow().text();
 * }
 * }</pre>
 *
 * <p><b>Keys</b> are strings, and are stored as UTF-8. {@link io.trivet.client.Keys} converts binary keys.
 *
 * <p><b>Failures.</b> A call fails with a {@link io.trivet.client.TrivetException}, and has then changed nothing. The one exception is
 * {@link io.trivet.client.OutcomeUnknownException}: the write may have been applied, or may still be.
 *
 * <p><b>Arguments and results.</b> A null throws {@link java.lang.NullPointerException} at once, unless the parameter is
 * {@code @Nullable}. Arrays and options are copied, and returned collections are unmodifiable.
 *
 * <p><b>Recipes.</b> {@link io.trivet.client.Election}, {@link io.trivet.client.Registration} and {@link io.trivet.client.Cache} recover
 * from outages by themselves.
 */
@NullMarked
package io.trivet.client;

import org.jspecify.annotations.NullMarked;
