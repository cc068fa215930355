package io.sluice.mixed.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** An answer over HTTP. Its status is 0 if none came. */
public record Reply(int status, byte[] body) {
    public boolean ok() {
        return status / 100 == 2;
    }

    public String text() {
        return new String(body, UTF_8);
    }

    public JsonObject json() {
        return body.length > 0 && body[0] == '{' ? new JsonObject(text()) : new JsonObject();
    }

    public Result result() {
        Result.Outcome failed = status / 100 == 4 ? Result.Outcome.REFUSED : Result.Outcome.UNKNOWN;
        return new Result(ok() ? Result.Outcome.DONE : failed, json(), null);
    }

    /** The objects of a list in an answer; none if the list is missing. */
    public static List<JsonObject> rows(JsonObject answer, String list) {
        return answer.getValue(list) instanceof JsonArray rows
                ? rows.stream().map(JsonObject.class::cast).toList()
                : List.of();
    }
}
