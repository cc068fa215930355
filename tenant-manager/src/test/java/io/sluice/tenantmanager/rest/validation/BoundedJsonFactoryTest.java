package io.sluice.tenantmanager.rest.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class BoundedJsonFactoryTest {
    @Test
    void vertxCachesNoLongFieldName() {
        String name = "n".repeat(40_000);
        String text = "{/* a comment */\"" + name + "\":1}";
        List<Supplier<JsonObject>> parsers = List.of(
                () -> new JsonObject(text),
                () -> new JsonObject(Buffer.buffer(text)),
                () -> (JsonObject) Json.decodeValue(text),
                () -> (JsonObject) Json.decodeValue(Buffer.buffer(text)));

        for (Supplier<JsonObject> parser : parsers) {
            assertThat(parser.get().fieldNames().iterator().next())
                    .isEqualTo(name)
                    .isNotSameAs(parser.get().fieldNames().iterator().next());
        }
    }
}
