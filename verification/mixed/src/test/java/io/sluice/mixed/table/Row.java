package io.sluice.mixed.table;

import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;

/**
 * One row of the table of operations.
 *
 * @param weight how often it is drawn; 0 for only in scenes
 * @param arguments draws those beyond the common ones; it sees no node, so a seed always gives the same list
 */
public record Row(String name, int weight, Judge.Effect effect, Function<Dice, JsonObject> arguments, Action action) {
    /** Performs an operation in any state of the nodes. After an exception, its outcome is unknown. */
    public interface Action {
        Result perform(Stage stage, Operation operation) throws Exception;
    }
}
