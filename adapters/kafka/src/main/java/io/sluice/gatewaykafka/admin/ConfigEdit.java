package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.topics.ConfigKind;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request's change of one config.
 *
 * @param operation as IncrementalAlterConfigs numbers it
 */
record ConfigEdit(String key, int operation, @Nullable String value) {
    static final int SET = 0;
    private static final int DELETE = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    static List<ConfigEdit> read(RequestFields in, boolean incremental) {
        return in.list(
                "configs",
                () -> new ConfigEdit(
                        in.string("name"),
                        incremental ? in.int32("configOperation") : SET,
                        in.nullableString("value")));
    }

    /** Changes the overrides of a topic. After a refusal they are of no use. */
    static AdminOutcome applyToTopic(List<ConfigEdit> edits, Map<String, String> overrides) {
        AdminOutcome outcome = applyAll(edits, edit -> {
            KafkaConfig config = KafkaConfig.ofKey(edit.key);
            if (config == null && edit.operation == DELETE) {
                // MirrorMaker deletes each config that has its default at the source, which may support more configs.
                return AdminOutcome.DONE;
            }
            return config == null
                    ? invalid("Unknown topic config name: " + AdminOutcome.quote(edit.key))
                    : edit.apply(config.kind(), config.standard(), overrides);
        });
        return outcome.isDone()
                        && number(KafkaConfig.MIN_COMPACTION_LAG_MS, overrides)
                                > number(KafkaConfig.MAX_COMPACTION_LAG_MS, overrides)
                ? invalid("min.compaction.lag.ms must not be greater than max.compaction.lag.ms")
                : outcome;
    }

    /** Stops at the first refusal. */
    static AdminOutcome applyAll(List<ConfigEdit> edits, Function<ConfigEdit, AdminOutcome> apply) {
        Set<String> seen = new HashSet<>();
        for (ConfigEdit edit : edits) {
            AdminOutcome outcome = seen.add(edit.key)
                    ? apply.apply(edit)
                    : new AdminOutcome(
                            KafkaError.INVALID_REQUEST, "the request names " + edit.key + " twice: name it once");
            if (!outcome.isDone()) {
                return outcome;
            }
        }
        return AdminOutcome.DONE;
    }

    AdminOutcome apply(ConfigKind kind, String standard, Map<String, String> overrides) {
        if (operation == DELETE) {
            overrides.remove(key);
            return AdminOutcome.DONE;
        } else if (operation < SET || operation > SUBTRACT) {
            return new AdminOutcome(
                    KafkaError.INVALID_REQUEST, "the operation on " + key + " must be 0 to 3, is " + operation);
        } else if (operation != SET && !kind.isList()) {
            return invalid(key + " is not a list, so nothing can be appended or subtracted: set it");
        }
        String wanted = value;
        if (operation != SET && value != null) {
            Set<String> items = new LinkedHashSet<>(ConfigKind.items(overrides.getOrDefault(key, standard)));
            ConfigKind.items(value).forEach(operation == APPEND ? items::add : items::remove);
            wanted = String.join(",", items);
        }
        String valid = kind.normalize(wanted);
        if (valid == null) {
            return invalid(key + " must be " + kind.expected() + ", is " + AdminOutcome.quote(wanted));
        }
        overrides.put(key, valid);
        return AdminOutcome.DONE;
    }

    static AdminOutcome invalid(String message) {
        return new AdminOutcome(KafkaError.INVALID_CONFIG, message);
    }

    private static long number(KafkaConfig config, Map<String, String> overrides) {
        return Long.parseLong(overrides.getOrDefault(config.key(), config.standard()));
    }
}
