package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.inuse.Assumption;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The options of a safe change, which is refused if it drops messages or removes something that clients use.
 *
 * @param reportsUses whether the response lists the removed things that are in use
 * @param refusesHarm whether the change is refused if it drops a message, or removes something that is or may be in use
 * @param allowedItems the names of the items that the change may harm nevertheless
 * @param assumed the changes that a dry run treats as made
 */
public record SafetyOptions(boolean reportsUses, boolean refusesHarm, Set<String> allowedItems, Assumption assumed) {
    public static final SafetyOptions NONE = new SafetyOptions(false, false, Set.of(), Assumption.NONE);

    Optional<Refused> refusal(Forecast forecast) {
        if (!refusesHarm) {
            return Optional.empty();
        } else if (forecast.result() instanceof Refused refused) {
            // This node may lag, and the log would then make a change that nobody has checked.
            return Optional.of(refused);
        }
        return Stream.concat(
                        forecast.consequences().stream()
                                .filter(each -> each.drops() && !allowedItems.contains(each.item()))
                                .map(each -> refusal(each.what(), each.item())),
                        forecast.uses().stream()
                                .filter(each -> !each.isWarning() && !allowedItems.contains(each.item()))
                                .map(each -> refusal(each.what(), each.item())))
                .findFirst();
    }

    private static Refused refusal(String what, String item) {
        return Refused.conflict(
                "safe",
                "the change is not safe (" + what + "): if you intend that, name '" + item + "' in allow or --allow");
    }
}
