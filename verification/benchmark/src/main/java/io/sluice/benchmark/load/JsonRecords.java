package io.sluice.benchmark.load;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;

/** Made-up orders of about 256 B in JSON: fixed names, a few common values, and random ids and numbers. */
public final class JsonRecords {
    /** A batch of a producer seldom has the same one twice. */
    private static final int COUNT = 50_000;

    private static final List<String> STATES = List.of("created", "paid", "packed", "shipped", "returned");
    private static final List<String> COUNTRIES = List.of("BR", "DE", "FR", "IN", "JP", "US");
    private static final String ORDER = "{\"id\":\"%s\",\"type\":\"order.%s\",\"time\":\"%s\",\"customer\":"
            + "{\"id\":%d,\"country\":\"%s\"},\"items\":[{\"sku\":\"SKU-%05d\",\"quantity\":%d,\"priceCents\":%d}],"
            + "\"currency\":\"EUR\",\"channel\":\"web\",\"gift\":%b}\n";

    private JsonRecords() {}

    /** One in a line, the same in every run. */
    public static Path write(Path file) throws IOException {
        Random random = new Random(1);
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < COUNT; i++) {
                out.write(String.format(
                        Locale.ROOT,
                        ORDER,
                        new UUID(random.nextLong(), random.nextLong()),
                        STATES.get(random.nextInt(STATES.size())),
                        Instant.ofEpochMilli(1_800_000_000_000L + 7L * i),
                        random.nextInt(1_000_000),
                        COUNTRIES.get(random.nextInt(COUNTRIES.size())),
                        random.nextInt(20_000),
                        1 + random.nextInt(5),
                        random.nextInt(50_000),
                        random.nextInt(10) == 0));
            }
        }
        return file;
    }
}
