package io.trivet.bench.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.etcd.Script.Step;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** etcd's API as JSON over HTTP/1.1. */
final class Gateway {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Pattern BYTES = Pattern.compile("\"<(.*?)>\"");

    private final Numbers numbers;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Gateway(Numbers numbers) {
        this.numbers = numbers;
    }

    /** The status, the type and every field of the answer's lines. */
    Map<String, String> answer(URI node, Step step) {
        try {
            HttpResponse<String> response = http.send(request(node, step), BodyHandlers.ofString());
            Map<String, String> answer = new LinkedHashMap<>();
            answer.put("status", Integer.toString(response.statusCode()));
            answer.put(
                    "Content-Type",
                    response.headers().firstValue("Content-Type").orElse("none"));
            answer.put("messages", Long.toString(response.body().lines().count()));
            response.body()
                    .lines()
                    .forEach(line -> fields(line).forEach((name, value) -> answer.put("body" + name, value)));
            return answer;
        } catch (IOException e) {
            return Map.of("failure", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Begins a call whose answer has no end; each of its lines goes to the inbox. */
    Stream<String> open(URI node, Step step, Inbox inbox) {
        HttpResponse<Stream<String>> response =
                http.sendAsync(request(node, step), BodyHandlers.ofLines()).join();
        Thread reader = new Thread(() -> read(response.body(), inbox), "gateway");
        reader.setDaemon(true);
        reader.start();
        return response.body();
    }

    private void read(Stream<String> lines, Inbox inbox) {
        try {
            lines.forEach(line -> inbox.add(0, fields(line)));
        } catch (RuntimeException e) {
            inbox.add(WatchStream.ENDED, Map.of("failure", "the stream has ended"));
        }
    }

    private HttpRequest request(URI node, Step step) {
        String[] words = step.text().split("\\s+", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(words[0]));
        if (!step.verb().equals("GET")) {
            request.POST(BodyPublishers.ofString(words.length == 1 ? "" : json(words[1])));
        }
        return (step.verb().equals("OPEN") ? request : request.timeout(LIMIT)).build();
    }

    /** What is no JSON is sent as it is. */
    private String json(String text) {
        String encoded = BYTES.matcher(text)
                .replaceAll(found -> '"'
                        + Base64.getEncoder().encodeToString(found.group(1).getBytes(StandardCharsets.UTF_8))
                        + '"');
        try {
            JsonNode json = JSON.readTree(encoded);
            return json.isObject() ? numbers.toSystem("", json).toString() : encoded;
        } catch (JsonProcessingException e) {
            return encoded;
        }
    }

    private Map<String, String> fields(String line) {
        try {
            return Fields.of(JSON.readTree(line), numbers);
        } catch (JsonProcessingException e) {
            return Map.of("", line);
        }
    }
}
