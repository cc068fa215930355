package io.sluice.tenantmanager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OptionRules;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.queues.QueueRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual lists every option of a queue, and says truly which forms accept it. */
final class QueueOptionsDocumentTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "queue-options.md");
    private static final Pattern SETTING = Pattern.compile("`(\\w+)=([^`]+)`");

    @Test
    void everyOptionIsExplainedAndThoseForCompatibilityApart() throws IOException {
        String page = Files.readString(PAGE);
        String firstTable = page.split("\n## ")[0];
        String compatibility = page.split("\n## Compatibility\n")[1].split("\n#")[0];
        for (QueueOption<?> option : QueueOption.ALL) {
            boolean apart = QueueOption.COMPATIBILITY.contains(option);
            assertThat(firstTable.contains("`" + option + "`")).as("%s", option).isEqualTo(!apart);
            assertThat(compatibility.contains("\n| `" + option + "`"))
                    .as("%s", option)
                    .isEqualTo(apart);
        }
    }

    @Test
    void formsAcceptWhatTheTableSays() throws IOException {
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.matches(".*\\| (yes|no) \\|"))
                .toList();
        assertThat(rows).isNotEmpty();
        for (String row : rows) {
            Map<String, Object> options = new HashMap<>();
            SETTING.matcher(row).results().forEach(set -> options.put(set.group(1), value(set.group(2))));
            StringBuilder cells = new StringBuilder("` |");
            for (GroupForm form : GroupForm.values()) {
                cells.append(accepts(form, options) ? " yes |" : " no |");
            }
            assertThat(row).endsWith(cells);
        }
    }

    @Test
    void everyRuleOfTheServerHasItsRow() throws IOException {
        List<String> lines = Files.readAllLines(PAGE);
        for (GroupForm form : GroupForm.values()) {
            for (String refused : OptionRules.refusedBy(form)) {
                String row = "\\| `" + refused + "[=`][^|]*(\\| \\w+ ){" + form.ordinal() + "}\\| no .*";
                assertThat(lines).as("%s refuses %s", form, refused).anyMatch(line -> line.matches(row));
            }
        }
        List<String> pairs = lines.subList(lines.indexOf("| option | rule |"), lines.indexOf("## Changing options"));
        for (OptionRules.PairRule rule : OptionRules.BY_PAIR) {
            assertThat(pairs)
                    .anySatisfy(row -> assertThat(row).contains("`" + rule.option() + "`", "`" + rule.other() + "`"));
        }
    }

    /** The table writes a map as {@code {name: text}}. */
    private static Object value(String text) {
        String[] entry = text.split("[{}]|: ");
        return text.startsWith("{") ? Map.of(entry[1], entry[2]) : text;
    }

    private static boolean accepts(GroupForm form, Map<String, Object> options) {
        GroupRecord group = new GroupRecord(
                1, "jobs", form, 0, true, new TreeMap<>(Map.of("dead", queue("dead", QueueOptions.DEFAULT))));
        QueueOptions defaults = QueueRules.defaults(group, new QueueSpec("mail", Map.of(), Map.of()), Set.of());
        return QueueRules.check(group, queue("mail", defaults.with(options)), null, FormatVersion.NEWEST, "") == null;
    }

    private static QueueRecord queue(String name, QueueOptions options) {
        return new QueueRecord(2, name, options, new TreeMap<>(), 1, true);
    }
}
