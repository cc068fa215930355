package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes of different releases read each other's samples. New figures come last. */
class GoldenSamplesTest {
    @Test
    void figuresKeepTheirPlaces() throws Exception {
        List<String> golden = Files.readAllLines(Path.of("src/test/resources/golden/samples-1.txt"));
        JsonObject message = new JsonObject(golden.get(1));

        JsonObject written = SampleCodec.write(SampleCodec.node(message), SampleCodec.samples(message));

        assertThat(SampledMetric.values())
                .extracting(SampledMetric::name)
                .startsWith(golden.get(0).split(" ", -1));
        assertThat(written.encode().replace(",0.0", "")).isEqualTo(golden.get(1));
    }
}
