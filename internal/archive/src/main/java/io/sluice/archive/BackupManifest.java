package io.sluice.archive;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of one backup. Immutable.
 *
 * <p>Stored as a line {@code sluice-backup 1 <SHA-256 of the rest>}, then this record as JSON.
 *
 * @param format the {@link FormatVersion} that was in force
 * @param takenMs the moment that the backup shows
 */
public record BackupManifest(String cluster, int format, long takenMs, List<Log> logs) {
    private static final int LAYOUT = 1;
    private static final int MAX_BYTES = 32 << 20;
    private static final Pattern HEAD = Pattern.compile("sluice-backup (\\d{1,9}) ([0-9a-f]{64})\n");

    public BackupManifest {
        require("cluster", cluster, "[a-z0-9][a-z0-9._-]{0,63}");
        logs = List.copyOf(logs);
    }

    /** A snapshot of one log, and its later entries up to {@code lastIndex}. */
    public record Log(String name, long term, long snapshotIndex, long lastIndex, List<Part> files) {
        public Log {
            require("log", name, "control|shard-\\d{1,3}");
            files = List.copyOf(files);
        }
    }

    /** One file of a log. */
    public record Part(String name, long bytes, String sha256) {
        public Part {
            require("file", name, "(state|segments)(/\\w[\\w.-]{0,99}){1,4}");
            require("checksum", sha256, "[0-9a-f]{64}");
        }
    }

    /** Names become paths, so none may lead out of its folder. */
    private static void require(String what, @Nullable String value, String pattern) {
        if (value == null || !value.matches(pattern)) {
            throw new IllegalArgumentException("'" + value + "' is not a valid " + what);
        }
    }

    public List<Part> parts() {
        return logs.stream().flatMap(log -> log.files().stream()).toList();
    }

    public long bytes() {
        return parts().stream().mapToLong(Part::bytes).sum();
    }

    byte[] encode() throws IOException {
        String json = new ObjectMapper().writeValueAsString(this) + "\n";
        return ("sluice-backup " + LAYOUT + " " + checksum(json) + "\n" + json).getBytes(StandardCharsets.ISO_8859_1);
    }

    static BackupManifest read(InputStream in, String file) throws IOException {
        String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
        Matcher head = HEAD.matcher(text);
        if (!head.lookingAt()) {
            throw new IOException(file + " is damaged in line 1, or is not a backup manifest");
        }
        if (Integer.parseInt(head.group(1)) != LAYOUT) {
            throw new IOException(file + " has layout " + head.group(1) + ": use the release that wrote it");
        }
        String json = text.substring(head.end());
        if (!checksum(json).equals(head.group(2))) {
            throw new IOException(file + " is damaged: its checksum does not match");
        }
        try {
            return new ObjectMapper().readValue(json, BackupManifest.class);
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is not valid: " + e.getOriginalMessage(), e);
        }
    }

    private static String checksum(String text) {
        return Fingerprint.of(text.getBytes(StandardCharsets.ISO_8859_1)).sha256();
    }
}
