package io.trivet.server.http.etcd.rpc;

import io.trivet.server.http.access.Rule;
import io.trivet.server.http.message.Endpoint;

/**
 * One method of etcd's API at one path.
 *
 * @param path the HTTP path
 * @param rule what a token must allow
 * @param maxBody how many bytes the body may have; 0 where the call reads it itself, for as long as it lasts
 * @param isWrite whether it may change data
 * @param isWebSocket whether the request opens a WebSocket; otherwise it is a POST
 * @param endpoint handles a request
 */
public record EtcdMethod(
        String path, Rule rule, int maxBody, boolean isWrite, boolean isWebSocket, Endpoint endpoint) {}
