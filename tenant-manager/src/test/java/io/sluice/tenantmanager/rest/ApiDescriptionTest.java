package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import io.vertx.junit5.VertxTestContext;
import io.vertx.openapi.contract.OpenAPIContract;
import org.junit.jupiter.api.Test;

@VertxTest
class ApiDescriptionTest {
    private static JsonObject whole(Vertx vertx) {
        return ApiDescription.read(vertx.fileSystem().readFileBlocking("io/sluice/tenantmanager/openapi.yaml"));
    }

    @Test
    void isValidWithAndWithoutResponses(Vertx vertx, VertxTestContext test) {
        JsonObject whole = whole(vertx);
        OpenAPIContract.from(vertx, ApiDescription.requestsOf(whole))
                .compose(requests -> OpenAPIContract.from(vertx, whole))
                .onComplete(test.succeedingThenComplete());
    }

    @Test
    void keepsOnlyTheSchemasThatRequestsReferTo(Vertx vertx) {
        JsonObject components = ApiDescription.requestsOf(whole(vertx)).getJsonObject("components");

        assertThat(components.getJsonObject("schemas").fieldNames())
                .contains("Rate")
                .doesNotContain("Problem");
    }
}
