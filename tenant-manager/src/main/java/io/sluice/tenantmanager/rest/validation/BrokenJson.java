package io.sluice.tenantmanager.rest.validation;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import org.jspecify.annotations.Nullable;

/** Describes the syntax error in a body that is not valid JSON, with its line and column. */
final class BrokenJson {
    private static final String PROBLEM = "the body is not JSON";

    private BrokenJson() {}

    static String describe(@Nullable Buffer body) {
        try {
            Object unused = body == null ? null : Json.decodeValue(body);
            return PROBLEM;
        } catch (DecodeException e) {
            return e.getCause() instanceof JsonProcessingException mistake
                    ? PROBLEM + ": " + describe(mistake)
                    : PROBLEM;
        }
    }

    private static String describe(JsonProcessingException mistake) {
        JsonLocation place = mistake.getLocation();
        // The rest of that message names a Java class.
        String reason = mistake.getOriginalMessage().replaceAll(" \\(start marker at .*", "");
        // A long word without quotes may be a secret.
        reason = reason.replaceAll("token '[^']{12,}'", "token");
        return place == null
                ? reason
                : reason + " (line " + place.getLineNr() + ", column " + place.getColumnNr() + ")";
    }
}
