package io.trivet.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/** Reads the values from one YAML file, and reports everything that does not match {@link Settings}. */
final class ConfigFile {
    private static final String MEMBERS = "members";
    private static final String AUTH = "auth";

    /** The sections that protect a node. An operator would take an empty one for protection. */
    private static final Set<String> PROTECTIVE = Set.of(AUTH, "http.tls", "raft.tls");

    /** The tags that leave a value as it is written. */
    private static final Set<String> PLAIN_TAGS = Stream.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.SEQ, Tag.MAP)
            .map(Tag::getValue)
            .collect(Collectors.toUnmodifiableSet());

    /** Non-breaking and other wide spaces where YAML expects plain ones. Those inside a value are kept. */
    private static final Pattern WIDE_SPACE = Pattern.compile("(?<![^\\s:,\\-\\[{W])[W]|[W](?=[W]*(?:[#\\r\\n]|$))"
            .replace("W", "\\x{A0}\\x{2000}-\\x{200A}\\x{202F}\\x{3000}"));

    private static final Pattern BARE_IPV6 =
            Pattern.compile("(?<![\"'\\[\\w:])(?:\\[[0-9a-fA-F]*:[0-9a-fA-F:.]+]|::[0-9a-fA-F])");

    /** Quotes as word processors write them, which YAML does not know. */
    private static final Pattern CURLY_QUOTES = Pattern.compile("^[\\x{2018}-\\x{201F}](.*)[\\x{2018}-\\x{201F}]$");

    private final Values values;
    private final ConfigErrors problems;
    private final Map<String, Integer> lines = new HashMap<>();

    private final Path file;

    ConfigFile(Path file, Values values) {
        this.file = file;
        this.values = values;
        this.problems = values.problems;
    }

    /**
     * Reads the file. False when it does not exist, is not readable or is not YAML; then none of its values are known.
     */
    boolean read() {
        try {
            String text = WIDE_SPACE.matcher(TextFile.read(file)).replaceAll(" ");
            refuseTags(text);
            return document(text);
        } catch (NoSuchFileException e) {
            problems.add("", 0, "there is no such file");
        } catch (AccessDeniedException e) {
            problems.add("", 0, "this user may not read it");
        } catch (IOException e) {
            problems.add("", 0, "it cannot be read: " + e.getMessage());
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark();
            problems.add(
                    "",
                    mark == null ? 0 : line(mark),
                    "it is not YAML: " + problem(e, mark == null ? "" : mark.get_snippet()));
        } catch (ReaderException e) {
            problems.add(
                    "",
                    0,
                    String.format(Locale.ROOT, "it is not YAML: it holds the character U+%04X", e.getCodePoint()));
        } catch (YAMLException e) {
            problems.add(
                    "",
                    0,
                    "it is not YAML: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        return false;
    }

    /** The parser's messages repeat aliases and tags, which in the root token's place may be the secret. */
    private static String problem(MarkedYAMLException e, String snippet) {
        if (snippet.contains(Settings.ROOT_TOKEN.name() + ":")) {
            return "check the quotes and indentation of this line, which is not shown as it may have a secret";
        }
        return e.getProblem() + (BARE_IPV6.matcher(snippet).find() ? "; " + Addresses.IPV6_IN_YAML : "");
    }

    /** Other programs replace {@code !env NAME} by a value. Here, the name would become the value. */
    private void refuseTags(String text) {
        for (Event event : new Yaml(new LoaderOptions()).parse(new StringReader(text))) {
            String tag = event instanceof ScalarEvent scalar
                    ? scalar.getTag()
                    : event instanceof CollectionStartEvent start ? start.getTag() : null;
            if (tag != null && !PLAIN_TAGS.contains(tag)) {
                problems.add(
                        "",
                        line(event.getStartMark()),
                        "a tag such as !env is not evaluated; write the value itself, or keep a root token in"
                                + " auth.root_token_file");
            }
        }
    }

    /** @return whether the document has any content */
    private boolean document(String text) {
        Iterator<Node> documents =
                new Yaml(new LoaderOptions()).composeAll(new StringReader(text)).iterator();
        Node root = documents.hasNext() ? documents.next() : null;
        if (root == null || hasNoKeys(root)) {
            problems.add("", 0, "it is empty; without --config a node is a cluster of one with all defaults");
            return false;
        } else if (root instanceof MappingNode mapping) {
            keys("", mapping);
        } else {
            problems.add("", line(root), "it must hold keys and values, but holds " + describe(root));
        }
        if (documents.hasNext()) {
            problems.add("", line(documents.next()), "a second document begins here, but one file is for one node");
        }
        return true;
    }

    private void keys(String section, MappingNode node) {
        for (NodeTuple tuple : node.getValue()) {
            String prefix = section.isEmpty() ? "" : section + ".";
            int line = line(tuple.getKeyNode());
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                problems.add(section, line, "a key must be a name, but is " + describe(tuple.getKeyNode()));
            } else if (key.getValue().indexOf('.') >= 0 || key.getValue().indexOf('[') >= 0) {
                problems.add(
                        prefix + key.getValue(), line, "no such key; a key stands inside its section, without dots");
            } else {
                entry(prefix + key.getValue(), line, tuple.getValueNode());
            }
        }
    }

    private void entry(String path, int line, Node value) {
        Integer first = lines.putIfAbsent(path, line);
        if (first != null) {
            problems.add(path, line, "is there twice; the first is in line " + first);
            return;
        }
        Setting<?> setting = Settings.find(path);
        if (setting != null) {
            value(setting, line, value);
        } else if (path.equals(MEMBERS)) {
            members(line, value);
        } else if (Settings.isSection(path)) {
            section(path, line, value);
        } else {
            problems.add(path, line, Spelling.noSuchKey(path));
        }
    }

    private void value(Setting<?> setting, int line, Node node) {
        if (setting.type().isSecret() && node.getAnchor() != null) {
            values.refuse(setting, "an anchor or alias, and other settings are not secret", setting.path(), line);
        } else if (node instanceof ScalarNode scalar
                && (!isEmpty(node) || scalar.getValue().equals("~"))) {
            String text = CURLY_QUOTES.matcher(scalar.getValue()).replaceFirst("$1");
            values.set(setting, PathVariables.expand(setting, text, file), setting.path(), line);
        } else if (node instanceof SequenceNode sequence && setting.type().isList()) {
            values.set(setting, text(sequence), setting.path(), line);
        } else {
            values.refuse(setting, describe(node), setting.path(), line);
        }
    }

    private static String text(SequenceNode list) {
        return list.getValue().stream()
                .map(element -> element instanceof ScalarNode scalar ? scalar.getValue() : describe(element))
                .map(element -> element.isBlank() ? ValueType.BLANK : element)
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** A section whose keys are all missing or commented out is ignored, unless it is {@link #PROTECTIVE}. */
    private void section(String path, int line, Node node) {
        if (PROTECTIVE.contains(path) && hasNoKeys(node)) {
            problems.add(path, line, "is empty, so it protects nothing; fill it in, or remove it");
        } else if (node instanceof MappingNode mapping) {
            keys(path, mapping);
        } else if (!isEmpty(node)) {
            String found = path.equals(AUTH) ? ", such as root_token_file" : ", but is " + describe(node);
            problems.add(path, line, "must be a section with keys of its own" + found);
        }
    }

    private void members(int line, Node node) {
        List<Node> members = node instanceof SequenceNode sequence ? sequence.getValue() : List.of();
        values.listMembers(members.stream().map(ConfigFile::line).toList());
        for (int i = 0; i < members.size(); i++) {
            member(i, members.get(i));
        }
        long observers =
                Candidate.all(values).stream().filter(Candidate::observer).count();
        long voters = members.size() - observers;
        if (members.isEmpty() || voters > Settings.MAX_MEMBERS || observers > Settings.MAX_OBSERVERS) {
            String found = members.isEmpty() ? describe(node) : "a list of " + voters + " and " + observers;
            problems.add(
                    MEMBERS,
                    line,
                    "must be a list of up to " + Settings.MAX_MEMBERS + " voters and " + Settings.MAX_OBSERVERS
                            + " observers, but is " + found);
        }
    }

    private void member(int index, Node node) {
        String path = MEMBERS + "[" + index + "]";
        if (node instanceof MappingNode mapping) {
            keys(path, mapping);
        } else {
            problems.add(path, line(node), "must be a member with id, raft and http, but is " + describe(node));
            Settings.ofMember(index).forEach(values::obscure);
        }
    }

    private static boolean hasNoKeys(Node node) {
        return isEmpty(node)
                || (node instanceof MappingNode mapping && mapping.getValue().isEmpty());
    }

    private static boolean isEmpty(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private static String describe(Node node) {
        if (node instanceof MappingNode) {
            return "a section";
        } else if (node instanceof SequenceNode sequence) {
            return sequence.getValue().isEmpty() ? "an empty list" : "a list";
        }
        return isEmpty(node) ? "empty" : ConfigErrors.quoted(((ScalarNode) node).getValue());
    }

    private static int line(Node node) {
        return line(node.getStartMark());
    }

    private static int line(Mark mark) {
        return mark.getLine() + 1;
    }
}
