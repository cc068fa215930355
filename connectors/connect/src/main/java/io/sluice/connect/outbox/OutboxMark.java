package io.sluice.connect.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * A position of an outbox. In Sluice it names the last published batch. In the database it has the number of the last
 * deleted batch, the token of the next one, and no rows.
 *
 * @param token random, and empty in positions of format 3
 * @param rows the checksum of each row's body by its id; the checksums are empty in positions of format 3
 */
record OutboxMark(long number, String token, Map<String, String> rows) {
    /** Reads {@code NUMBER @TOKEN ID=CHECKSUM…}, format 3's {@code NUMBER FIRST:LAST…}, or an empty text. */
    static OutboxMark parse(String text) {
        String[] words = text.split(" ");
        String token = "";
        Map<String, String> rows = new LinkedHashMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] parts = words[i].split("[:=]");
            if (words[i].startsWith("@")) {
                token = words[i].substring(1);
            } else if (words[i].contains("=")) {
                rows.put(URLDecoder.decode(parts[0], UTF_8), parts[1]);
            } else {
                LongStream.rangeClosed(Long.parseLong(parts[0]), Long.parseLong(parts[1]))
                        .forEach(id -> rows.put(String.valueOf(id), ""));
            }
        }
        return new OutboxMark(text.isEmpty() ? 0 : Long.parseLong(words[0]), token, rows);
    }

    /** A position without rows, and with a new token. */
    static OutboxMark after(long number) {
        return new OutboxMark(number, UUID.randomUUID().toString(), Map.of());
    }

    /** The batch that this position of the database announces. */
    OutboxMark next(List<OutboxTable.Row> batch) {
        Map<String, String> checksums = new LinkedHashMap<>();
        batch.forEach(row -> checksums.put(row.id(), checksum(row)));
        return new OutboxMark(number + 1, token, checksums);
    }

    boolean announces(OutboxMark published) {
        return published.number == number + 1 && published.token.equals(token);
    }

    /** Whether the row is the one that was published, and not a later one with its id. */
    boolean covers(OutboxTable.Row row) {
        return token.isEmpty() || checksum(row).equals(rows.get(row.id()));
    }

    private static String checksum(OutboxTable.Row row) {
        CRC32C crc = new CRC32C();
        crc.update(row.message().body());
        return Long.toString(crc.getValue(), Character.MAX_RADIX);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(number).append(" @").append(token);
        rows.forEach((id, checksum) -> text.append(' ')
                .append(URLEncoder.encode(id, UTF_8))
                .append('=')
                .append(checksum));
        return text.toString();
    }
}
