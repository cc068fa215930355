package io.sluice.connect.settings;

import io.sluice.config.BoundedYaml;
import io.sluice.config.InputText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * One mapping of a YAML file. Values are text, in which {@code ${NAME}} stands for an environment variable. Mistakes
 * throw {@link ConnectorProblem}, which never quotes a line: it may hold a secret.
 */
public final class YamlSection {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    private final Node node;
    private final Map<String, String> environment;
    private final Map<String, Node> values = new LinkedHashMap<>();

    private YamlSection(Node node, Map<String, String> environment) {
        this.node = node;
        this.environment = environment;
        if (!(node instanceof MappingNode mapping)) {
            throw at(node.getStartMark(), "expected lines of the form 'name: value'");
        }
        for (NodeTuple entry : mapping.getValue()) {
            String name = scalar(entry.getKeyNode());
            if (values.put(name, entry.getValueNode()) != null) {
                throw at(entry.getKeyNode().getStartMark(), name + ": is given twice");
            }
        }
    }

    public static YamlSection parse(String text, Map<String, String> environment) {
        try {
            Node root = BoundedYaml.compose(text).orElseThrow(() -> new ConnectorProblem("the file is empty"));
            return new YamlSection(root, environment);
        } catch (BoundedYaml.BeyondLimit e) {
            throw new ConnectorProblem("line " + e.line() + ": the file " + e.getMessage());
        } catch (MarkedYamlEngineException e) {
            throw at(
                    e.getProblemMark(),
                    "is not valid YAML: indent with spaces, and put values with special characters in quotes");
        } catch (YamlEngineException e) {
            throw new ConnectorProblem("the file is not valid YAML: " + e.getMessage());
        }
    }

    /** In the order of the file. */
    public List<String> names() {
        return List.copyOf(values.keySet());
    }

    /** Refuses all other names. */
    public void allow(List<String> known) {
        for (String name : values.keySet()) {
            if (!known.contains(name)) {
                // Without a space after its colon, a password is part of the name.
                throw at(
                        required(name).getStartMark(),
                        name.replaceFirst("[:=].*", "") + ": is not a known setting here; the settings are "
                                + String.join(", ", known));
            }
        }
    }

    public YamlSection section(String name) {
        return new YamlSection(required(name), environment);
    }

    public String text(String name) {
        return scalar(required(name));
    }

    public String text(String name, String otherwise) {
        return values.containsKey(name) ? text(name) : otherwise;
    }

    /** A list or a single value; empty if the name is missing. */
    public List<String> texts(String name) {
        if (values.get(name) instanceof SequenceNode list) {
            return list.getValue().stream().map(this::scalar).toList();
        }
        return values.containsKey(name) ? List.of(text(name)) : List.of();
    }

    /** @param choices the first is the default */
    public String choice(String name, String... choices) {
        String value = text(name, choices[0]).toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(value)) {
            throw wrong(name, "'" + value + "' is not one of " + String.join(", ", choices));
        }
        return value;
    }

    public int number(String name, int otherwise, int most) {
        String value = text(name, String.valueOf(otherwise));
        if (!value.matches("[1-9]\\d{0,8}") || Integer.parseInt(value) > most) {
            throw wrong(name, "'" + value + "' is not a whole number from 1 to " + most);
        }
        return Integer.parseInt(value);
    }

    /** Gives an {@link IllegalArgumentException} of the reader the line of the setting. */
    public <T> T checked(String name, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw wrong(name, String.valueOf(e.getMessage()).replaceFirst("^" + Pattern.quote(name + ": "), ""));
        }
    }

    public ConnectorProblem wrong(String name, String problem) {
        return at(values.getOrDefault(name, node).getStartMark(), name + ": " + problem);
    }

    private Node required(String name) {
        Node value = values.get(name);
        if (value == null) {
            throw wrong(name, "is missing");
        }
        return value;
    }

    private String scalar(Node value) {
        if (!(value instanceof ScalarNode scalar)) {
            throw at(value.getStartMark(), "expected a single value");
        }
        return VARIABLE.matcher(scalar.getValue()).replaceAll(variable -> {
            String found = environment.get(variable.group(1));
            if (found == null) {
                throw at(value.getStartMark(), "the environment variable " + variable.group(1) + " is not set");
            }
            return Matcher.quoteReplacement(InputText.withoutLineEnd(found));
        });
    }

    private static ConnectorProblem at(Optional<Mark> mark, String problem) {
        return new ConnectorProblem(
                mark.map(at -> "line " + (at.getLine() + 1) + ": ").orElse("") + problem);
    }
}
