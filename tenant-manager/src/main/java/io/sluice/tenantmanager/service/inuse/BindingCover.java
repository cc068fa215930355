package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a binding is redundant, so that removing it loses no messages. The other bindings of the queue group
 * <em>cover</em> a binding if they route each of its messages to the same destination, directly or through further
 * exchanges. A binding counts as not covered where that cannot be proved. An instance serves one thread.
 */
final class BindingCover {
    private static final String ANY_WORDS = "#";
    private static final String ONE_WORD = "*";

    /** The maximum number of bindings that one instance compares. After that, no binding counts as covered. */
    private static final int MAX_STEPS = 20_000;

    private final Map<String, ExchangeSpec> exchanges = new TreeMap<>();
    private final Map<String, List<BindingSpec>> bySource = new TreeMap<>();
    private int stepsLeft = MAX_STEPS;

    /**
     * A set of messages.
     *
     * @param key a pattern that their keys match, or their one key
     * @param headers the headers that all of them have
     */
    private record Messages(String key, boolean isPattern, Map<String, String> headers) {}

    BindingCover(Collection<ExchangeSpec> declared, Collection<BindingSpec> others) {
        Stream.concat(ExchangeSpec.BUILT_IN.stream(), declared.stream())
                .forEach(each -> exchanges.put(each.name(), each));
        others.forEach(each -> bySource.computeIfAbsent(each.source(), any -> new ArrayList<>())
                .add(each));
    }

    boolean covers(BindingSpec binding) {
        ExchangeSpec source = exchanges.get(binding.source());
        return source != null
                && source.routesAs() != ExchangeType.X_CONSISTENT_HASH
                && matchedBy(source.routesAs(), binding).stream().allMatch(messages -> reaches(messages, binding));
    }

    /** Returns false only if the binding's exchange routes by key, and the binding does not match this key. */
    boolean mayMatch(BindingSpec binding, String key) {
        ExchangeSpec source = exchanges.get(binding.source());
        return source == null
                || source.routesAs() != ExchangeType.DIRECT && source.routesAs() != ExchangeType.TOPIC
                // The comparison of patterns does not let a wildcard match these words, but the exchange does.
                || source.routesAs() == ExchangeType.TOPIC
                        && words(key).stream().anyMatch(word -> word.isEmpty() || word.equals(ANY_WORDS))
                || takesAll(source.routesAs(), binding, new Messages(key, false, Map.of()));
    }

    private static List<Messages> matchedBy(ExchangeType type, BindingSpec binding) {
        if (type == ExchangeType.DIRECT || type == ExchangeType.TOPIC) {
            boolean isPattern = type == ExchangeType.TOPIC
                    && words(binding.key()).stream().anyMatch(word -> word.equals(ANY_WORDS) || word.equals(ONE_WORD));
            return List.of(new Messages(binding.key(), isPattern, Map.of()));
        } else if (type == ExchangeType.HEADERS && matchesAny(binding)) {
            return conditions(binding).entrySet().stream()
                    .map(each -> new Messages(ANY_WORDS, true, Map.of(each.getKey(), each.getValue())))
                    .toList();
        }
        return List.of(new Messages(ANY_WORDS, true, type == ExchangeType.HEADERS ? conditions(binding) : Map.of()));
    }

    /**
     * Returns whether the other bindings route the messages to the goal's destination. The search does not enter a
     * delayed exchange, which would delay them.
     */
    private boolean reaches(Messages messages, BindingSpec goal) {
        Set<String> seen = new TreeSet<>(Set.of(goal.source()));
        ArrayDeque<ExchangeSpec> open = new ArrayDeque<>(List.of(Objects.requireNonNull(exchanges.get(goal.source()))));
        while (!open.isEmpty()) {
            ExchangeSpec exchange = open.remove();
            for (BindingSpec next : bySource.getOrDefault(exchange.name(), List.of())) {
                boolean arrives = next.toExchange() == goal.toExchange()
                        && next.destination().equals(goal.destination());
                if (!arrives && !next.toExchange()
                        || --stepsLeft < 0
                        || !takesAll(exchange.routesAs(), next, messages)) {
                    continue;
                } else if (arrives) {
                    return true;
                }
                ExchangeSpec further = exchanges.get(next.destination());
                if (further != null && !further.type().isPlugIn() && seen.add(further.name())) {
                    open.add(further);
                }
            }
        }
        return false;
    }

    private static boolean takesAll(ExchangeType type, BindingSpec binding, Messages messages) {
        Predicate<Map.Entry<String, String>> holds = condition -> messages.headers.containsKey(condition.getKey())
                && (condition.getValue().equals(BindingSpec.PRESENT)
                        || condition.getValue().equals(messages.headers.get(condition.getKey())));
        return switch (type) {
            case FANOUT -> true;
            case DIRECT -> !messages.isPattern && binding.key().equals(messages.key);
            case TOPIC -> includes(words(binding.key()), words(messages.key));
            case HEADERS ->
                matchesAny(binding)
                        ? conditions(binding).entrySet().stream().anyMatch(holds)
                        : conditions(binding).entrySet().stream().allMatch(holds);
            case X_CONSISTENT_HASH, X_DELAYED_MESSAGE -> false;
        };
    }

    /** Returns whether the first pattern matches every key that the second matches. */
    private static boolean includes(List<String> wide, List<String> narrow) {
        boolean[] reached = new boolean[narrow.size() + 1];
        reached[0] = true;
        for (String word : wide) {
            boolean[] next = new boolean[reached.length];
            for (int i = 0; i < next.length; i++) {
                next[i] = word.equals(ANY_WORDS)
                        ? reached[i] || i > 0 && next[i - 1]
                        : i > 0 && reached[i - 1] && includesWord(word, narrow.get(i - 1));
            }
            reached = next;
        }
        return reached[narrow.size()];
    }

    private static boolean includesWord(String wide, String narrow) {
        return wide.equals(narrow) || wide.equals(ONE_WORD) && !narrow.equals(ANY_WORDS) && !narrow.isEmpty();
    }

    private static List<String> words(String key) {
        return key.isEmpty() ? List.of() : List.of(key.split("\\.", -1));
    }

    private static String mode(BindingSpec binding) {
        return binding.arguments().getOrDefault(BindingSpec.MATCH, "all");
    }

    private static boolean matchesAny(BindingSpec binding) {
        return mode(binding).startsWith("any");
    }

    private static Map<String, String> conditions(BindingSpec binding) {
        Map<String, String> compared = new TreeMap<>(binding.arguments());
        boolean withX = mode(binding).endsWith("-with-x");
        compared.keySet().removeIf(name -> name.equals(BindingSpec.MATCH) || name.startsWith("x-") && !withX);
        return compared;
    }
}
