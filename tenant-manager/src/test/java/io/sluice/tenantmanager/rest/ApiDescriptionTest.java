package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.Checkpoint;
import io.vertx.junit5.VertxTest;
import io.vertx.junit5.VertxTestContext;
import io.vertx.openapi.contract.OpenAPIContract;
import java.util.List;
import org.junit.jupiter.api.Test;

@VertxTest
class ApiDescriptionTest {
    private static JsonObject whole(Vertx vertx) {
        return ApiDescription.read(vertx.fileSystem().readFileBlocking("io/sluice/tenantmanager/openapi.yaml"));
    }

    @Test
    void isValidWithAndWithoutResponses(Vertx vertx, VertxTestContext test) {
        JsonObject whole = whole(vertx);
        Checkpoint valid = test.checkpoint(2);
        for (JsonObject description : List.of(whole, ApiDescription.requestsOf(whole))) {
            OpenAPIContract.from(vertx, description).onComplete(test.succeeding(contract -> valid.flag()));
        }
    }

    @Test
    void keepsOnlyTheSchemasThatRequestsReferTo(Vertx vertx) {
        JsonObject components = ApiDescription.requestsOf(whole(vertx)).getJsonObject("components");

        assertThat(components.getJsonObject("schemas").fieldNames())
                .contains("Rate")
                .doesNotContain("Problem");
    }
}
