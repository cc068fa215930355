package io.sluice.mixed.run;

import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * What a client learned of its operation.
 *
 * @param answer in the terms of the admin API, or empty
 * @param emptied a queue whose messages the request drops by name, in a protocol whose answers have no count
 */
public record Result(
        Outcome outcome, JsonObject answer, @Nullable Target emptied) {
    public enum Outcome {
        DONE,
        REFUSED,
        UNKNOWN
    }

    public static Result of(Outcome outcome) {
        return new Result(outcome, new JsonObject(), null);
    }

    public static Result doneIf(boolean done) {
        return of(done ? Outcome.DONE : Outcome.REFUSED);
    }

    public Result emptying(Target queue) {
        return new Result(outcome, answer, outcome == Outcome.REFUSED ? null : queue);
    }

    public boolean done() {
        return outcome == Outcome.DONE;
    }
}
