package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import java.util.List;
import java.util.Optional;

/**
 * The predicted result of an administrative change that has not been made yet. A dry run returns it, and
 * {@code ChangeRequests} may refuse a real request because of it.
 *
 * @param result the result that the command would have on this node's control state, or a refusal
 * @param consequences what the change would do to messages and clients
 * @param uses what it would remove although clients use it; empty unless the request asks for that
 */
public record Forecast(ControlResult result, List<Consequence> consequences, List<UseFinding> uses) {
    /** The value of {@code Refused.field} in a refusal by {@link #refusalOfNewQueue}. */
    public static final String TEMPORARY_QUEUE_FIELD = "local queue";

    public Forecast(ControlResult result, List<Consequence> consequences) {
        this(result, consequences, List.of());
    }

    /**
     * Returns the reason why the change must not be attempted, if any. If only this node's preview refuses the command,
     * it is usually still proposed, since this node's state may lag behind the control log. With {@code keepMessages}
     * it is not, because its losses have not been counted.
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

    /** Returns whether there are consequences, but none that drops a message. For a purge, the queue is then empty. */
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
