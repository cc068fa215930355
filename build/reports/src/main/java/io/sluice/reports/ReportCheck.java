package io.sluice.reports;

import io.sluice.reports.TestReports.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The last stage of CI. It fails if a test class has no report, or if a test has failed or lacked a tool. */
public final class ReportCheck {
    private ReportCheck() {}

    /** @param args the root of the checkout */
    public static void main(String[] args) throws IOException {
        TestReports reports = TestReports.read(Path.of(args[0]), Instant.MIN);
        List<String> problems = problems(reports);
        reports.describe(Outcome.DOES_NOT_APPLY, "Does not apply here").forEach(System.out::println);
        reports.describeLeftOut().forEach(System.out::println);
        if (reports.count(Outcome.LEFT_OUT) > 0) {
            System.out.println("These cases are not in the share of this commit. To run them too: .ci/run --all");
        }
        problems.forEach(System.out::println);
        System.out.println(reports.totals());
        System.exit(problems.isEmpty() ? 0 : 1);
    }

    static List<String> problems(TestReports reports) {
        List<String> problems = new ArrayList<>();
        reports.unreported()
                .forEach((module, classes) ->
                        classes.forEach(name -> problems.add("No report: " + name + " in " + module)));
        if (!problems.isEmpty()) {
            problems.add("Run the stages of these classes. Maven only runs classes whose names end in Test or IT.");
        }
        problems.addAll(reports.describe(Outcome.LACKS_TOOL, "Lacks a tool that .ci/tools must install"));
        problems.addAll(reports.describe(Outcome.FAILED, "Failed"));
        return problems;
    }
}
