package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import java.util.List;
import java.util.Optional;

/**
 * The predicted result of a change that has not been made yet.
 *
 * @param result the control machine's preview of the change, or a refusal
 * @param consequences what the change would do to messages and clients
 * @param uses what it would remove although clients use it; empty unless the request asks for that
 */
public record Forecast(ControlResult result, List<Consequence> consequences, List<UseFinding> uses) {
    /** The field of a refusal by {@link #refusalOfNewQueue}. */
    public static final String TEMPORARY_QUEUE_FIELD = "local queue";

    public Forecast(ControlResult result, List<Consequence> consequences) {
        this(result, consequences, List.of());
    }

    /**
     * Returns the reason why the change must not be attempted. A refusal by this node's preview alone usually does not
     * count: the node may lag, so the control log decides.
     *
     * @param keepMessages whether the change must drop no messages
     */
    public Optional<Refused> refusal(boolean force, boolean keepMessages) {
        if (result instanceof Refused refused) {
            return Optional.of(refused)
                    .filter(any -> keepMessages || refused.reason() == ControlResult.Reason.UNAVAILABLE);
        }
        return consequences.stream()
                .filter(each -> (keepMessages && each.drops()) || (each.needsForce() && !force))
                .findFirst()
                .map(each -> refusal(each, keepMessages && each.drops()));
    }

    /** Returns whether the shards have counted, and found no message that the change would drop. */
    public boolean countedNothing() {
        return !consequences.isEmpty() && consequences.stream().noneMatch(Consequence::drops);
    }

    /**
     * Returns a refusal if a new queue would harm the temporary queue of the same name. A request that only creates a
     * queue does not consent to any loss.
     */
    public Optional<Refused> refusalOfNewQueue() {
        return consequences.stream()
                .filter(each -> each.drops() || each.needsForce())
                .findFirst()
                .map(each -> Refused.conflict(
                        TEMPORARY_QUEUE_FIELD,
                        "a temporary queue has this name, and would lose messages, options or clients:"
                                + " choose another name, or delete the temporary queue first"));
    }

    private static Refused refusal(Consequence cause, boolean toKeepMessages) {
        String remedy = toKeepMessages
                ? "it needs a request without keepMessages or --keep-messages"
                : "force=true or --force allows it";
        return Refused.conflict(
                toKeepMessages ? "keepMessages" : "force",
                (cause.drops() ? "the change drops messages (" : "the change breaks a guarantee (") + cause.what()
                        + "): a dry run lists all that it does, and " + remedy);
    }
}
