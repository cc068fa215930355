package io.sluice.benchmark.measure;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/** Prints results as they go into docs/reference/performance.md. */
public final class Report {
    private Report() {}

    public static void progress(String line) {
        System.err.println(line);
    }

    public static void print(Medians medians, String checked) {
        print(medians.lines(), checked);
    }

    public static void print(List<String> table, String checked) {
        System.out.println();
        System.out.println(LocalDate.now(ZoneOffset.UTC) + ", " + Options.machine());
        System.out.println();
        table.forEach(System.out::println);
        System.out.println();
        System.out.println(checked);
    }
}
