package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The comments of {@link FormatFeature} are the only complete description of what each format version changes. */
final class FormatFeatureTest {
    private static final Path SOURCE = Path.of("src/main/java/io/sluice/protocol/FormatFeature.java");
    private static final Pattern COMMENTED_CONSTANT = Pattern.compile("\\*/\\s+([A-Z0-9_]+)\\(");

    @Test
    void everyFeatureHasAComment() throws IOException {
        List<FormatFeature> commented = COMMENTED_CONSTANT
                .matcher(Files.readString(SOURCE))
                .results()
                .map(constant -> FormatFeature.valueOf(constant.group(1)))
                .toList();

        assertThat(commented).containsExactly(FormatFeature.values());
    }
}
