package io.sluice.reports;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TestReportsTest {
    @TempDir
    Path root;

    @Test
    void acceptsNestedTestsAndClassesThatNeedNoReport() throws IOException {
        source("log", "KillIT", "class KillIT {}");
        source("log", "KillCases", "abstract class KillCases {\n @Test void kills() {} }");
        source("log", "LogBenchmark", "class LogBenchmark {\n @Test void measures() {} }");
        source("log", "Helper", "class Helper {}");
        source("log", "MacTest", "class MacTest {}");
        report("log", "KillIT$Nested", "");
        report("log", "MacTest", "<skipped message='only on macOS'/>");

        assertThat(problems()).isEmpty();
    }

    @Test
    void findsClassesWithoutAResultInTheirOwnModule() throws IOException {
        source("log", "SameIT", "");
        report("log", "SameIT", "");
        source("adapters/sqs", "SameIT", "");
        source("log", "EmptyTest", "");
        write("log/target/surefire-reports/TEST-p.EmptyTest.xml", "<testsuite/>");
        source("log", "MisnamedTests", "class MisnamedTests {\n @Test void runs() {} }");

        assertThat(problems())
                .startsWith(
                        "No report: p.SameIT in " + Path.of("adapters/sqs"),
                        "No report: p.EmptyTest in log",
                        "No report: p.MisnamedTests in log")
                .hasSize(4);
    }

    @Test
    void refusesFailuresAndMissingTools() throws IOException {
        report("log", "AIT", "<failure/>");
        report("log", "BIT", "<error>Timeout:\n no node\n\tat lib.Waits.until\n\tat p.BIT.runs(BIT.java:7)</error>");
        report("log", "CIT", "<skipped>org.opentest4j.TestAbortedException: Assumption failed: get kcat</skipped>");

        assertThat(problems())
                .containsExactly(
                        "Lacks a tool that .ci/tools must install: CIT: get kcat",
                        "Failed: AIT: runs",
                        "Failed: BIT: runs\n    Timeout: no node\n    at p.BIT.runs(BIT.java:7)");
    }

    @Test
    void theSummaryNamesWhatOnlyAnEarlierBuildRan() throws IOException {
        for (String name : List.of("AIT", "BIT", "CIT")) {
            source("log", name, "");
            report("log", name, "");
        }

        assertThat(String.join("\n", BuildSummary.lines(TestReports.read(root, Instant.MAX))))
                .contains("0 passed", "AIT, BIT and 1 more")
                .endsWith(".ci/run");
    }

    @Test
    void namesTheCasesThatTheShareOfTheCommitLeftOut() throws IOException {
        String skipped = "<testcase name='runs(int)[%d]' classname='p.AIT'>"
                + "<skipped message='not in the share of this commit'/></testcase>";
        write("log/pom.xml", "");
        write(
                "log/target/failsafe-reports/TEST-p.AIT.xml",
                "<testsuite>" + skipped.formatted(1) + skipped.formatted(3) + "</testsuite>");
        TestReports reports = TestReports.read(root, Instant.MIN);

        assertThat(reports.describeLeftOut()).containsExactly("Left out: AIT#runs, cases 1, 3");
        assertThat(reports.totals()).isEqualTo("0 passed, 0 failed, 2 skipped");
        assertThat(problems()).isEmpty();
    }

    private List<String> problems() throws IOException {
        return ReportCheck.problems(TestReports.read(root, Instant.MIN));
    }

    private void source(String module, String name, String text) throws IOException {
        write(module + "/pom.xml", "");
        write(module + "/src/test/java/p/" + name + ".java", text);
    }

    private void report(String module, String name, String outcome) throws IOException {
        write(module + "/pom.xml", "");
        write(
                module + "/target/failsafe-reports/TEST-p." + name + ".xml",
                "<testsuite><testcase name='runs' classname='p." + name + "'>" + outcome + "</testcase></testsuite>");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
