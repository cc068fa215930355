package io.sluice.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Finding;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The known faults of {@code waiting-faults.txt}. A finding that matches one ends its run, and fails no test. */
final class WaitingFaults {
    private final Map<Pattern, String> descriptions = new LinkedHashMap<>();

    WaitingFaults(String text) {
        List<String> lines = text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        for (int i = 0; i < lines.size(); i += 2) {
            descriptions.put(Pattern.compile(lines.get(i + 1).strip()), lines.get(i));
        }
    }

    static WaitingFaults listed() throws IOException {
        try (InputStream in = WaitingFaults.class.getResourceAsStream("/waiting-faults.txt")) {
            return new WaitingFaults(new String(in.readAllBytes(), UTF_8));
        }
    }

    Optional<String> describe(Finding finding) {
        return descriptions.entrySet().stream()
                .filter(fault -> fault.getKey().matcher(finding.getMessage()).find())
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
