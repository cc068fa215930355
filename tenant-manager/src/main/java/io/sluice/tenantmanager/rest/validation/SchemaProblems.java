package io.sluice.tenantmanager.rest.validation;

import io.sluice.config.Spelling;
import io.sluice.protocol.MappedNames;
import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.core.buffer.Buffer;
import io.vertx.json.schema.OutputUnit;
import io.vertx.openapi.validation.SchemaValidationException;
import io.vertx.openapi.validation.ValidatorErrorType;
import io.vertx.openapi.validation.ValidatorException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns a violation of the OpenAPI description into an error that names the field and the rule.
 *
 * <p>The validator reports a violation once for each enclosing schema. This class uses the innermost report, which is
 * the first one that is not about a subschema. The validator also reports a field that violates its own schema as
 * unknown, so a field counts as unknown only if it has no other report.
 */
final class SchemaProblems {
    private static final Set<String> AROUND = Set.of("properties", "$ref", "items", "oneOf");
    private static final Pattern PARAMETER = Pattern.compile("of (?:path|query|header) parameter (\\S+) ");
    private static final Pattern EXPECTED = Pattern.compile("Expected (.+)");
    private static final Pattern QUOTED = Pattern.compile("\"(.*)\"");
    private static final Pattern QUEUE = Pattern.compile("(queue|deadLetterQueue|queues\\[\\d+]\\.name)$");
    private static final String QUEUE_RULE = "must be 1 to 80 of A-Z a-z 0-9 . _ -, not starting with a dot";
    private static final String NAME_RULE = "must be 1 to 64 of a-z 0-9 . _ -, starting with a letter or digit";
    private static final String CONNECTION_RULE = "must be a connection's id, 20 of 0-9 a-f";
    private static final String CLAIM_RULE = "must be NAME=VALUE";

    /**
     * The rules of the fields whose pattern is not that of a name. The validator does not report which pattern has
     * failed.
     */
    private static final Map<String, String> OTHER_RULES = Map.ofEntries(
            Map.entry("connection", CONNECTION_RULE),
            Map.entry("before", CONNECTION_RULE),
            Map.entry("claim", CLAIM_RULE),
            Map.entry("revoked", CLAIM_RULE),
            Map.entry("host", "must be a host name or an IP address, without a port"),
            Map.entry("log", "must be 1 to 64 of a-z 0-9 -"),
            Map.entry("file", "must be 1 to 200 of A-Z a-z 0-9 / . _ -"),
            Map.entry("scope", "must be tenant, group:GROUP, queue:GROUP/QUEUE or key:KEY"),
            Map.entry("subscription", NAME_RULE + "; " + MappedNames.SUBSCRIPTION_HINT),
            Map.entry("reason", "must not have control characters"));

    private static final String RATE_RULE =
            "must be a whole number, {\"rate\": …, \"burst\": …}, \"unlimited\" or null";
    /** The error text for a value that matches no branch of a {@code oneOf}, by the location of that keyword. */
    private static final Map<String, String> CHOICES = Map.of(
            "/Rate/oneOf",
            RATE_RULE,
            "/LimitValue/oneOf",
            RATE_RULE,
            "/Quota/oneOf",
            "must be a whole number, \"unlimited\" or null",
            "/PolicyValue/oneOf",
            "must be a text or a whole number");

    private final BodyFields fields;

    SchemaProblems(BodyFields fields) {
        this.fields = fields;
    }

    Problem of(ValidatorException failure, @Nullable Buffer body) {
        String message = String.valueOf(failure.getMessage());
        Matcher parameter = PARAMETER.matcher(message);
        String prefix = parameter.find() ? parameter.group(1) : "";
        if (failure instanceof SchemaValidationException violation) {
            return of(prefix, violation.getOutputUnit());
        }
        ValidatorErrorType type = failure.type();
        if (type == ValidatorErrorType.MISSING_REQUIRED_PARAMETER) {
            return Problem.invalid(prefix, prefix.isEmpty() ? "a JSON body is needed, {} at least" : "is missing");
        }
        if (type == ValidatorErrorType.UNSUPPORTED_VALUE_FORMAT) {
            return Problem.NOT_JSON;
        }
        if (message.contains("path parameter")) {
            return named(prefix, patternRule(prefix));
        }
        return Problem.invalid(prefix, prefix.isEmpty() ? BrokenJson.describe(body) : message);
    }

    private Problem of(String prefix, OutputUnit unit) {
        List<OutputUnit> errors = unit.getErrors() == null ? List.of() : unit.getErrors();
        List<OutputUnit> inner = new ArrayList<>();
        for (OutputUnit error : errors) {
            if (!AROUND.contains(keyword(error)) && !isEcho(error, errors)) {
                inner.add(error);
            }
        }
        for (OutputUnit error : errors) {
            String choice = choice(error);
            if (!choice.isEmpty()) {
                return problem(
                        prefix,
                        error,
                        inner.stream()
                                .filter(SchemaProblems::saysMore)
                                .findFirst()
                                .orElse(error),
                        choice);
            }
        }
        OutputUnit error = inner.isEmpty() ? unit : inner.get(0);
        return problem(prefix, error, error, "");
    }

    /**
     * Returns whether the error is useful within a {@code oneOf}. A wrong type or enum value is not, since another
     * branch may be meant.
     */
    private static boolean saysMore(OutputUnit error) {
        return !keyword(error).equals("type") && !keyword(error).equals("enum");
    }

    private static String choice(OutputUnit error) {
        String at = String.valueOf(error.getAbsoluteKeywordLocation());
        return CHOICES.entrySet().stream()
                .filter(entry -> at.endsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    private static boolean isEcho(OutputUnit error, List<OutputUnit> errors) {
        return keyword(error).equals("additionalProperties")
                && errors.stream()
                        .anyMatch(other -> !keyword(other).equals("additionalProperties")
                                && String.valueOf(other.getInstanceLocation()).equals(error.getInstanceLocation()));
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private Problem problem(String prefix, OutputUnit choice, OutputUnit error, String choiceText) {
        if (error == choice && !choiceText.isEmpty()) {
            return named(field(prefix, error), choiceText);
        }
        String text = String.valueOf(error.getError());
        String field = field(prefix, error);
        return switch (keyword(error)) {
            case "additionalProperties" ->
                Problem.invalid(field, "there is no field '" + field + "'; " + remedy(field, error));
            case "required" -> {
                Matcher missing = QUOTED.matcher(text);
                String name = missing.find() ? missing.group(1) : "";
                yield named(field.isEmpty() ? name : field + "." + name, "is missing");
            }
            case "type" -> {
                Matcher expected = EXPECTED.matcher(text);
                // Null only stands for a field that is left out, so it is no remedy.
                String type = expected.find() ? expected.group(1).replace(", null", "") : text;
                yield named(field, "must be of type " + type);
            }
            case "pattern" -> named(field, patternRule(field));
            default -> named(field, "is not allowed: " + text);
        };
    }

    private static String patternRule(String field) {
        String last = field.substring(field.lastIndexOf('.') + 1).replaceFirst("\\[\\d+]$", "");
        return OTHER_RULES.getOrDefault(last, QUEUE.matcher(field).find() ? QUEUE_RULE : NAME_RULE);
    }

    private String remedy(String field, OutputUnit error) {
        String at = String.valueOf(error.getInstanceLocation());
        String name = at.substring(at.lastIndexOf('/') + 1);
        return Spelling.nearest(name, fields.beside(String.valueOf(error.getAbsoluteKeywordLocation())))
                .map(known -> "did you mean '" + field.substring(0, field.length() - name.length()) + known + "'?")
                .orElse("GET /v1/openapi.yaml lists the fields");
    }

    private static Problem named(String field, String detail) {
        return Problem.invalid(field, (field.isEmpty() ? "the body" : "'" + field + "'") + " " + detail);
    }

    private static String keyword(OutputUnit error) {
        String at = String.valueOf(error.getKeywordLocation());
        return at.substring(at.lastIndexOf('/') + 1);
    }

    /** Converts the error's location, such as {@code #/groups/0/name}, to {@code groups[0].name}. */
    private static String field(String prefix, OutputUnit error) {
        StringBuilder field = new StringBuilder(prefix);
        String[] parts = String.valueOf(error.getInstanceLocation()).split("/", -1);
        for (int i = 1; i < parts.length; i++) {
            String part = parts[i].replace("~1", "/").replace("~0", "~");
            if (part.chars().allMatch(Character::isDigit) && !part.isEmpty()) {
                field.append('[').append(part).append(']');
            } else {
                field.append(field.isEmpty() ? "" : ".").append(part);
            }
        }
        return field.toString();
    }
}
