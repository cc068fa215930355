package io.sluice.reports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The results of the tests in a checkout.
 *
 * @param unreported the test classes without any result, by module
 */
record TestReports(List<Result> results, Map<String, List<String>> unreported) {
    private static final int MAX_CAUSE_CHARS = 300;
    private static final String ASSUMPTION = "org.opentest4j.TestAbortedException";
    private static final String LEFT_OUT = "not in the share of this commit";
    private static final Pattern TEST_METHOD =
            Pattern.compile("^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b", Pattern.MULTILINE);

    enum Outcome {
        PASSED,
        FAILED,
        /** An assumption has failed. Its message says how to get the tool. */
        LACKS_TOOL,
        /** A condition such as {@code @EnabledOnOs} excludes the test. */
        DOES_NOT_APPLY,
        /** The case of a sampled test is not in the share of this commit. */
        LEFT_OUT
    }

    /** @param detail the reason for a test that lacks a tool or does not apply, and the method for any other */
    record Result(String className, Outcome outcome, String detail) {}

    /** Reads every module, also one that no POM lists. Ignores the reports that were written before {@code since}. */
    static TestReports read(Path root, Instant since) throws IOException {
        List<Result> results = new ArrayList<>();
        Map<String, List<String>> unreported = new TreeMap<>();
        for (Path pom : find(root, 3, "pom[.]xml")) {
            Set<String> reported = new HashSet<>();
            for (Path report : find(pom.resolveSibling("target"), 2, "TEST-.*[.]xml")) {
                if (!Files.getLastModifiedTime(report).toInstant().isBefore(since)) {
                    for (Result result : parse(report)) {
                        results.add(result);
                        reported.add(result.className());
                    }
                }
            }
            List<String> missing = testClasses(pom.resolveSibling("src/test/java"));
            missing.removeAll(reported);
            if (!missing.isEmpty()) {
                unreported.put(String.valueOf(root.relativize(pom).getParent()), missing);
            }
        }
        return new TestReports(results, unreported);
    }

    long count(Outcome outcome) {
        return results.stream().filter(result -> result.outcome() == outcome).count();
    }

    /** Returns a line for each distinct result with that outcome. */
    List<String> describe(Outcome outcome, String label) {
        return results.stream()
                .filter(result -> result.outcome() == outcome)
                .map(result -> label + ": " + result.className().replaceFirst(".*[.]", "") + ": " + result.detail())
                .distinct()
                .toList();
    }

    /** Returns a line for each sampled test, with the numbers of the cases that did not run. */
    List<String> describeLeftOut() {
        Map<String, List<String>> cases = new TreeMap<>();
        for (Result result : results) {
            if (result.outcome() == Outcome.LEFT_OUT) {
                String test = result.className().replaceFirst(".*[.]", "") + "#"
                        + result.detail().replaceFirst("[(\\[].*", "");
                cases.computeIfAbsent(test, none -> new ArrayList<>())
                        .add(result.detail().replaceFirst(".*\\[(\\d+)]$", "$1"));
            }
        }
        return cases.entrySet().stream()
                .map(test -> "Left out: " + test.getKey() + ", cases " + String.join(", ", test.getValue()))
                .toList();
    }

    String totals() {
        long skippedCount = count(Outcome.LACKS_TOOL) + count(Outcome.DOES_NOT_APPLY) + count(Outcome.LEFT_OUT);
        return count(Outcome.PASSED) + " passed, " + count(Outcome.FAILED) + " failed, " + skippedCount + " skipped";
    }

    /** Also finds a class with test methods whose name Maven would pass over. Benchmarks run only on request. */
    private static List<String> testClasses(Path sources) throws IOException {
        List<String> classes = new ArrayList<>();
        for (Path file : find(sources, Integer.MAX_VALUE, ".*(?<!Benchmark)[.]java")) {
            String name = sources.relativize(file)
                    .toString()
                    .replaceAll("[/\\\\]", ".")
                    .replaceFirst("[.]java$", "");
            String text = Files.readString(file);
            boolean isAbstract = text.contains("abstract class " + name.replaceFirst(".*[.]", "") + " ");
            if (!isAbstract
                    && (name.matches(".*(Test|IT)") || TEST_METHOD.matcher(text).find())) {
                classes.add(name);
            }
        }
        return classes;
    }

    private static List<Result> parse(Path report) throws IOException {
        NodeList cases;
        try {
            cases = DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("testcase");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("the report " + report + " is damaged: run its test again", e);
        }
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < cases.getLength(); i++) {
            results.add(resultOf((Element) cases.item(i)));
        }
        return results;
    }

    private static Result resultOf(Element testCase) {
        String outerClass = testCase.getAttribute("classname").replaceFirst("[$].*", "");
        String name = testCase.getAttribute("name");
        if (testCase.getElementsByTagName("skipped").item(0) instanceof Element skipped) {
            String reason =
                    skipped.getTextContent().strip().lines().findFirst().orElse(skipped.getAttribute("message"));
            if (reason.equals(LEFT_OUT)) {
                return new Result(outerClass, Outcome.LEFT_OUT, name);
            }
            return new Result(
                    outerClass,
                    reason.startsWith(ASSUMPTION) ? Outcome.LACKS_TOOL : Outcome.DOES_NOT_APPLY,
                    reason.replace(ASSUMPTION + ": ", "").replace("Assumption failed: ", ""));
        }
        return Stream.of("failure", "error")
                .flatMap(tag ->
                        Stream.ofNullable(testCase.getElementsByTagName(tag).item(0)))
                .findFirst()
                .map(failure ->
                        new Result(outerClass, Outcome.FAILED, name + cause(failure.getTextContent(), outerClass)))
                .orElseGet(() -> new Result(outerClass, Outcome.PASSED, name));
    }

    /** Returns a failure's message and its lines in the test, since CI may keep only the end of its log. */
    private static String cause(String stackTrace, String testClass) {
        String message = stackTrace.split("\\R\\s*at ", 2)[0].strip().replaceAll("\\s+", " ");
        return Stream.concat(
                        Stream.of(message.substring(0, Math.min(message.length(), MAX_CAUSE_CHARS))),
                        stackTrace
                                .lines()
                                .map(String::strip)
                                .filter(line -> line.startsWith("at " + testClass))
                                .limit(2))
                .filter(line -> !line.isEmpty())
                .map(line -> "\n    " + line)
                .collect(Collectors.joining());
    }

    private static List<Path> find(Path directory, int maxDepth, String namePattern) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory, maxDepth)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(namePattern))
                    .sorted()
                    .toList();
        }
    }
}
