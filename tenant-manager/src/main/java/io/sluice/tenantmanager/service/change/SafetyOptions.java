package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.forecast.UseFinding.Kind;
import io.sluice.tenantmanager.service.inuse.Assumption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The options of {@code --safe}, which makes {@link ChangeRequests} refuse a change that drops messages or removes
 * something that clients use.
 *
 * @param reportsUses whether the response lists the removed things that are in use
 * @param refusesHarm whether the change is refused if it drops a message, or removes something that is or may be in use
 * @param checksSettings whether a harmful limit or option counts as harm. Otherwise it is only a warning. Callers of
 *     earlier releases do not ask for this check, since the order of their requests could fail it
 * @param allowedItems the names from {@code --allow}: the queues and other items that the change may harm nevertheless
 * @param assumed the changes that a dry run treats as made
 */
public record SafetyOptions(
        boolean reportsUses,
        boolean refusesHarm,
        boolean checksSettings,
        Set<String> allowedItems,
        Assumption assumed) {
    public static final SafetyOptions NONE = new SafetyOptions(
            /* reportsUses= */ false, /* refusesHarm= */ false, /* checksSettings= */ false, Set.of(), Assumption.NONE);

    /**
     * Returns the forecast for this request. Unless the request checks settings, a harmful setting becomes a warning,
     * and an allowed one is left out.
     */
    Forecast select(Forecast forecast) {
        if (checksSettings) {
            return forecast;
        }
        List<UseFinding> uses = forecast.uses().stream()
                .filter(each -> each.kind() != Kind.SETTING || !allowedItems.contains(each.item()))
                .map(each -> each.kind() == Kind.SETTING ? each.withKind(Kind.WARNING) : each)
                .toList();
        return new Forecast(forecast.result(), forecast.consequences(), uses);
    }

    /** Returns the refusal for the first loss or use that is not allowed, if this request refuses harm. */
    Optional<Refused> refusal(Forecast forecast) {
        if (!refusesHarm) {
            return Optional.empty();
        } else if (forecast.result() instanceof Refused refused) {
            // This node may lag, so the control log might accept the command, whose losses were never counted.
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
