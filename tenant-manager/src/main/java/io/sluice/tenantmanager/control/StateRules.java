package io.sluice.tenantmanager.control;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.ControlResult.Refused;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which options a queue of form {@code state} has. */
final class StateRules {
    /** Each key takes heap, and acks remove none. */
    static final QueueOptions DEFAULTS =
            QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.STATE).with(QueueOption.MAX_MESSAGES, 1_000_000L);

    /** Must have their defaults. */
    static final List<QueueOption<?>> UNUSED = List.of(
            QueueOption.TTL_MS,
            QueueOption.DELAY_MS,
            QueueOption.PRIORITY,
            QueueOption.FAIR_BY,
            QueueOption.DEDUPE_HEADER,
            QueueOption.DEAD_LETTER_QUEUE,
            QueueOption.OVERFLOW,
            QueueOption.ORDER_BY);

    private StateRules() {}

    static @Nullable Refused check(QueueOptions options, String name, String field) {
        if (options.get(QueueOption.FORM) != GroupForm.STATE) {
            return null;
        }
        for (QueueOption<?> option : UNUSED) {
            if (!options.json(option).equals(DEFAULTS.json(option))) {
                return Refused.invalid(
                        field + option.label(),
                        "state queue " + name + " keeps each value until a newer one replaces it, so " + option
                                + " cannot be '" + options.json(option) + "': set it to '" + DEFAULTS.json(option)
                                + "'");
            }
        }
        return null;
    }
}
