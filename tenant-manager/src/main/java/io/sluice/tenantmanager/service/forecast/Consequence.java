package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.service.inspect.Surveys;
import java.util.List;

/**
 * One effect of a planned change on messages or clients, as a dry run lists it.
 *
 * @param what the description; if it concerns a queue or group, it begins with that address and a colon
 * @param drops whether consumers lose messages, even if the change can be undone
 * @param messages the maximum number of affected messages, or {@link #UNCOUNTED}
 * @param undoCommand the command line that undoes the change, or empty
 * @param needsForce whether the change is refused without {@code --force}
 * @param item the name by which {@code --allow} permits this effect under {@code --safe}; empty until {@code Removal}
 *     sets it
 * @param subscriptionPath the names of the group, the queue and the subscription if the item is that subscription;
 *     otherwise empty
 */
public record Consequence(
        String what,
        boolean drops,
        long messages,
        String undoCommand,
        boolean needsForce,
        String item,
        List<String> subscriptionPath) {
    public static final long UNCOUNTED = Surveys.UNCOUNTED;

    static Consequence note(String what) {
        return loss(what, 0);
    }

    /** Returns a loss of so many messages. With 0 messages it is only a note. */
    public static Consequence loss(String what, long messages) {
        return new Consequence(what, messages != 0, messages, "", /* needsForce= */ false, "", List.of());
    }

    /** Returns an effect that drops no messages but breaks a guarantee of the queue, and so needs force. */
    static Consequence risk(String what) {
        return new Consequence(what, /* drops= */ false, /* messages= */ 0, "", /* needsForce= */ true, "", List.of());
    }

    public Consequence undoneBy(String command) {
        return new Consequence(what, drops, messages, command, needsForce, item, subscriptionPath);
    }

    Consequence needingForce() {
        return new Consequence(
                what, /* drops= */ true, messages, undoCommand, /* needsForce= */ true, item, subscriptionPath);
    }

    public Consequence withItem(String named) {
        return new Consequence(what, drops, messages, undoCommand, needsForce, named, subscriptionPath);
    }

    Consequence ofSubscription(List<String> path) {
        return new Consequence(what, drops, messages, undoCommand, needsForce, item, path);
    }

    public static String plural(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
