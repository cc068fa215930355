package io.sluice.protocols.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's table of causes and alerts is the one that {@link AlertsIT} causes. */
class AlertTableTest {
    @Test
    void theManualListsEachFaultWithItsAlertAndDelay() throws IOException {
        List<String> rows = Files.readString(Path.of("../../docs/reference/alerts.md"))
                .lines()
                .dropWhile(line -> !line.equals("| cause | alert | delay |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();

        assertThat(rows)
                .containsExactlyElementsOf(Stream.of(FlowFault.values())
                        .map(fault -> "| %s | `%s` | %s |"
                                .formatted(
                                        fault.text,
                                        fault.alert,
                                        fault.delayMinutes == 0 ? "none" : fault.delayMinutes + " min"))
                        .toList());
    }

    @Test
    void eachAlertHasARunbookAndFiresWithinItsDelay() throws IOException {
        for (FlowFault fault : FlowFault.values()) {
            assertThat(rule(fault)).contains("severity:", "runbook:");
            assertThat(forMinutes(fault)).as(fault.alert).isLessThanOrEqualTo(fault.delayMinutes);
        }
    }

    /** Returns the whole minutes for which the fault's alert is pending before it fires. */
    static int forMinutes(FlowFault fault) throws IOException {
        Matcher found = Pattern.compile("(?m)^ +for: (\\d+)([mh])$").matcher(rule(fault));
        return found.find() ? Integer.parseInt(found.group(1)) * (found.group(2).equals("h") ? 60 : 1) : 0;
    }

    private static String rule(FlowFault fault) throws IOException {
        return Stream.of(Files.readString(Path.of("../../docs/alarms.yml")).split("\n      - ", -1))
                .filter(rule -> rule.startsWith("alert: " + fault.alert + "\n"))
                .findAny()
                .orElseThrow(() -> new AssertionError("alarms.yml lacks " + fault.alert));
    }
}
