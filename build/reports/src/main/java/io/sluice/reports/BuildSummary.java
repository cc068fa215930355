package io.sluice.reports;

import io.sluice.reports.TestReports.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Ends a build by naming what it left out. It runs in Maven's JVM, and prints below Maven's own summary. */
public final class BuildSummary {
    private static final int MAX_NAMED_CLASSES = 2;

    private BuildSummary() {}

    /** @param args the root of the checkout, and the time at which the build began */
    public static void main(String[] args) throws IOException {
        List<String> lines = lines(TestReports.read(Path.of(args[0]), Instant.parse(args[1])));
        String text = String.join(System.lineSeparator(), lines);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println(text)));
    }

    static List<String> lines(TestReports reports) {
        List<String> lines = new ArrayList<>(List.of("", "Tests: " + reports.totals()));
        lines.addAll(reports.describe(Outcome.DOES_NOT_APPLY, "Does not apply here"));
        lines.addAll(reports.describe(Outcome.LACKS_TOOL, "Lacks a tool"));
        lines.add("This build left out the static checks and the installation of the clients.");
        if (!reports.unreported().isEmpty()) {
            lines.add("It also left out these test classes, which the option -Pall adds:");
            reports.unreported()
                    .forEach((module, classes) -> lines.add("  %-27s %s".formatted(module, abridge(classes))));
        }
        lines.add("To run it all, as root on Debian: .ci/run");
        return lines;
    }

    private static String abridge(List<String> classes) {
        List<String> named = classes.stream()
                .limit(MAX_NAMED_CLASSES)
                .map(name -> name.replaceFirst(".*[.]", ""))
                .toList();
        int moreCount = classes.size() - named.size();
        return String.join(", ", named) + (moreCount == 0 ? "" : " and " + moreCount + " more");
    }
}
