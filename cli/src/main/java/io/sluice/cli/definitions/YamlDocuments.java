package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.BoundedYaml;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads YAML documents as JSON trees, in which aliases share their nodes. Every value keeps its spelling: 007 and 1.10
 * are text, until {@link FieldTypes} knows their field. A value that a {@code #} turned into a comment is a missing
 * node.
 */
final class YamlDocuments {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern WHOLE_NUMBER = Pattern.compile("0|-?[1-9]\\d{0,17}");

    private final String file;
    private final BoundedYaml events;
    private final Map<Anchor, JsonNode> anchors = new HashMap<>();

    YamlDocuments(String file, String text) {
        this.file = file;
        this.events = new BoundedYaml(text, StrictJson.MOST_VALUES);
    }

    void forEach(Consumer<JsonNode> taker) {
        while (events.hasNext()) {
            if (events.next().getEventId() == Event.ID.DocumentStart) {
                anchors.clear();
                taker.accept(value());
            }
        }
    }

    private JsonNode value() {
        NodeEvent event = (NodeEvent) events.next();
        if (event instanceof AliasEvent alias) {
            JsonNode known = anchors.get(alias.getAlias());
            if (known == null) {
                throw mistake("an alias has no anchor: put text that begins with * in quotes");
            }
            return known;
        } else if (event instanceof ScalarEvent scalar) {
            return anchored(event, scalar(scalar));
        }
        checkTag(((CollectionStartEvent) event).getTag());
        return event.getEventId() == Event.ID.SequenceStart
                ? fill(anchored(event, NODES.arrayNode()))
                : fill(anchored(event, NODES.objectNode()));
    }

    private <T extends JsonNode> T anchored(NodeEvent event, T node) {
        event.getAnchor().ifPresent(name -> anchors.put(name, node));
        return node;
    }

    private JsonNode fill(ArrayNode list) {
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            list.add(value());
        }
        events.next();
        return list;
    }

    private JsonNode fill(ObjectNode object) {
        List<JsonNode> merged = new ArrayList<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            boolean merges = events.peekEvent() instanceof ScalarEvent key
                    && key.isPlain()
                    && key.getTag().isEmpty()
                    && key.getValue().equals("<<");
            JsonNode name = value();
            if (merges) {
                JsonNode source = value();
                (source.isArray() ? source : List.of(source)).forEach(merged::add);
            } else if (!name.isValueNode() || name.isNull()) {
                throw mistake("the name of a field is not a string: put it in quotes");
            } else if (object.has(name.asText())) {
                throw mistake(String.format(Locale.ROOT, "%.80s is given twice: keep one", name));
            } else {
                object.set(name.asText(), value());
            }
        }
        for (JsonNode source : merged) {
            if (!source.isObject()) {
                throw mistake("<< takes a mapping, or a list of mappings");
            }
            source.properties().forEach(field -> object.putIfAbsent(field.getKey(), field.getValue()));
        }
        events.next();
        return object;
    }

    private JsonNode scalar(ScalarEvent event) {
        String text = event.getValue();
        checkTag(event.getTag());
        if (event.getTag().map(Tag.STR.getValue()::equals).orElse(!event.isPlain())) {
            return NODES.textNode(text);
        }
        return switch (text) {
            case "" ->
                event.getEndMark().filter(YamlDocuments::isBeforeComment).isPresent()
                        ? NODES.missingNode()
                        : NODES.nullNode();
            case "~", "null", "Null", "NULL" -> NODES.nullNode();
            case "true", "false" -> NODES.booleanNode(text.equals("true"));
            default ->
                WHOLE_NUMBER.matcher(text).matches() ? NODES.numberNode(Long.parseLong(text)) : NODES.textNode(text);
        };
    }

    /** In doubt it is: a mark knows only a part of the text. */
    private static boolean isBeforeComment(Mark mark) {
        int[] text = mark.getBuffer();
        return Arrays.stream(text, mark.getPointer(), text.length)
                        .filter(c -> c != ' ' && c != '\t')
                        .findFirst()
                        .orElse('#')
                == '#';
    }

    private void checkTag(Optional<String> tag) {
        if (tag.isPresent() && !tag.get().matches("!|" + Tag.PREFIX + "(str|int|float|bool|null|seq|map|merge)")) {
            throw mistake("this tag is not known: put text that begins with ! in quotes");
        }
    }

    private CliException mistake(String problem) {
        return new CliException(file + ":" + events.line() + " cannot be read: " + problem);
    }
}
