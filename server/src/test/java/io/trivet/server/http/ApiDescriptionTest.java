package io.trivet.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.trivet.server.http.message.Parameters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code openapi.json} is OpenAPI, and describes all calls and no others. {@link ApiDescription} compares the answers. */
class ApiDescriptionTest {
    private static final String SCHEMA = "https://spec.openapis.org/oas/3.1/schema-base/2022-10-07";

    /** A line of a table that begins with a status and codes. */
    private static final Pattern CODES = Pattern.compile("(?m)^\\| (\\d{3}) \\| ([^|]*) \\|");

    private static final Pattern CODE = Pattern.compile("`(\\w+)`");

    @Test
    void when_officialSchemaChecksIt_then_itIsOpenApi() {
        SchemaRegistry official = SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12,
                registry -> registry.schemaIdResolvers(ids -> ids.mapPrefix("https://", "classpath:")));
        assertEquals(
                List.of(),
                official.getSchema(SchemaLocation.of(SCHEMA))
                        .validate(ApiDescription.DOCUMENT.toString(), InputFormat.JSON));
    }

    @Test
    void when_callsAreCompared_then_eachIsDescribedWithItsParameters() throws Exception {
        Map<String, Set<String>> served = new TreeMap<>();
        for (Route route : ServedCalls.routes()) {
            Set<String> parameters = route.parameters().stream()
                    .map(name -> name.replace(Parameters.REPEATED, ""))
                    .collect(Collectors.toCollection(TreeSet::new));
            route.methods().forEach(method -> served.put(method + " " + route.path(), parameters));
        }
        served.keySet().removeIf(call -> call.startsWith("HEAD "));
        assertEquals(served, described("query", "get", "put", "post", "delete"));
    }

    @Test
    void when_headersOfWritesAreCompared_then_theDescribedOnesAreAccepted() throws Exception {
        Map<String, Set<String>> accepted = new TreeMap<>();
        for (Route route : ServedCalls.routes()) {
            if (route.headers() != null) {
                Set<String> names = route.headers().stream()
                        .flatMap(header -> header.names().stream())
                        .collect(Collectors.toCollection(TreeSet::new));
                route.methods().forEach(method -> accepted.put(method + " " + route.path(), names));
            }
        }
        assertEquals(described("header", "put", "post", "delete"), accepted);
    }

    /** The parameters of each call that has one of these methods, by the place where they are sent. */
    private static Map<String, Set<String>> described(String in, String... methods) {
        Map<String, Set<String>> described = new TreeMap<>();
        for (Map.Entry<String, JsonNode> path :
                ApiDescription.DOCUMENT.get("paths").properties()) {
            for (String method : methods) {
                if (path.getValue().has(method)) {
                    String place = "/paths/" + ApiDescription.escaped(path.getKey());
                    Set<String> names = parameters(place, in);
                    names.addAll(parameters(place + "/" + method, in));
                    described.put(call(method, path.getKey()), names);
                }
            }
        }
        return described;
    }

    /** What follows in a path is one key for the routes, such as "{id}/keepalive". */
    private static String call(String method, String path) {
        return method.toUpperCase(Locale.ROOT) + " " + path.replaceFirst("\\{.*", "{key}");
    }

    private static Set<String> parameters(String place, String in) {
        Set<String> names = new TreeSet<>();
        int count = ApiDescription.DOCUMENT.at(place).path("parameters").size();
        for (int i = 0; i < count; i++) {
            JsonNode parameter = ApiDescription.DOCUMENT.at(ApiDescription.resolved(place + "/parameters/" + i));
            if (parameter.get("in").textValue().equals(in)) {
                names.add(parameter.get("name").textValue());
            }
        }
        return names;
    }

    @Test
    void when_examplesAreChecked_then_theyAreWhatTheSchemasSay() {
        List<String> mistakes = new ArrayList<>();
        addMistakes("", ApiDescription.DOCUMENT, mistakes);
        assertEquals(List.of(), mistakes);
    }

    private static void addMistakes(String place, JsonNode node, List<String> mistakes) {
        if (node.has("example") && node.has("schema")) {
            ApiDescription.mistakes(place + "/schema", node.get("example").toString())
                    .forEach(mistake -> mistakes.add(place + ": " + mistake));
        }
        node.properties()
                .forEach(field ->
                        addMistakes(place + "/" + ApiDescription.escaped(field.getKey()), field.getValue(), mistakes));
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            addMistakes(place + "/" + i, node.get(i), mistakes);
        }
    }

    /** Generators take an integer without a format for 32 bits, and a takeover raises the revision by a billion. */
    @ParameterizedTest
    @ValueSource(strings = {"revision", "mod_revision", "create_revision", "token", "Kv-Revision", "Kv-Min-Revision"})
    void when_anIntegerIsARevision_then_itHas64Bits(String name) {
        assertEquals(
                Set.of("int64"),
                ApiDescription.DOCUMENT.findValues(name).stream()
                        .map(field -> field.has("schema") ? field.get("schema") : field)
                        .filter(schema -> schema.path("type").asText().equals("integer"))
                        .map(schema -> schema.path("format").asText())
                        .collect(Collectors.toSet()));
    }

    @Test
    void when_anAnswerHasAFieldThatIsNotDescribed_then_thatIsAMistake() {
        String schema = "/components/schemas/Message";
        assertEquals(List.of(), ApiDescription.mistakes(schema, "{\"message\":\"OK\"}"));
        assertEquals(
                1,
                ApiDescription.mistakes(schema, "{\"message\":\"OK\",\"x\":1}").size());
    }

    @Test
    void when_codesOfProblemsAreCompared_then_theyAreThoseOfTheDocs() throws Exception {
        Map<Integer, Set<String>> documented = new TreeMap<>();
        Matcher line = CODES.matcher(Files.readString(Path.of("../docs/http-api.md")));
        while (line.find()) {
            Set<String> codes = documented.computeIfAbsent(Integer.valueOf(line.group(1)), status -> new TreeSet<>());
            CODE.matcher(line.group(2)).results().forEach(code -> codes.add(code.group(1)));
        }
        Map<Integer, Set<String>> described = new TreeMap<>();
        for (JsonNode status : ApiDescription.DOCUMENT.at("/components/schemas/Problem/dependentSchemas/code/oneOf")) {
            Set<String> codes = new TreeSet<>();
            status.at("/properties/code/enum").forEach(code -> codes.add(code.textValue()));
            described.put(status.at("/properties/status/const").intValue(), codes);
        }
        assertEquals(documented, described);
    }
}
