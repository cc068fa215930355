package io.sluice.mixed.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Follows the nodes' log files, which have what an operator would see. */
final class ErrorLog {
    private static final Pattern ERROR = Pattern.compile("(?m)^\\S+ (ERROR .*(\\n[^\\d\\n].*){0,6})");

    private final Map<Path, Long> readBytes = new LinkedHashMap<>();

    ErrorLog(List<Path> files) {
        files.forEach(file -> readBytes.put(file, 0L));
    }

    /** The errors since the last call, each with the top of its stack trace. */
    List<String> take() {
        List<String> errors = new ArrayList<>();
        for (Map.Entry<Path, Long> file : readBytes.entrySet()) {
            try (InputStream in = Files.newInputStream(file.getKey())) {
                in.skipNBytes(file.getValue());
                byte[] fresh = in.readAllBytes();
                file.setValue(file.getValue() + fresh.length);
                ERROR.matcher(new String(fresh, UTF_8)).results().forEach(found -> errors.add(found.group(1)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return errors;
    }
}
