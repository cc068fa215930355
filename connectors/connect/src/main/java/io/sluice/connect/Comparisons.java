package io.sluice.connect;

import io.sluice.connect.cdc.ChangeSource;
import io.sluice.connect.compare.CopyTarget;
import io.sluice.connect.compare.TableComparison;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.mirror.Mirror;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.TableJob;
import io.sluice.connect.settings.ConnectorProblem;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** {@code sluice connect --compare}: pairs each sink with the capture of its queue, and asks each mirror. */
record Comparisons(List<TableConnector> connectors, List<Mirror> mirrors, Consumer<String> out) {
    static Comparisons of(List<ConnectorSet> files, Consumer<String> out) {
        return new Comparisons(
                files.stream()
                        .flatMap(file -> TableJob.among(file.connectors()).stream())
                        .toList(),
                files.stream().flatMap(file -> file.mirrors().stream()).toList(),
                out);
    }

    /** Prints the rows that differ. */
    boolean allAreEqual() throws IOException {
        List<Boolean> results = new ArrayList<>();
        for (TableConnector connector : connectors) {
            if (connector instanceof CopyTarget sink) {
                results.addAll(compare(connector.spec(), sink));
            }
        }
        mirrors.forEach(mirror -> results.add(mirror.compare(out)));
        if (results.isEmpty()) {
            throw new ConnectorProblem("--compare needs a sink, and a cdc with the same queue and a table of that sink:"
                    + " if they are in two files, name both");
        }
        return !results.contains(false);
    }

    /** Returns for each table whether it is equal. */
    private List<Boolean> compare(ConnectorSpec spec, CopyTarget sink) throws IOException {
        Consumer<String> lines = line -> out.accept(spec.name() + ": " + line);
        List<TableConnector> captures = connectors.stream()
                .filter(each ->
                        each instanceof ChangeSource && each.spec().queue().equals(spec.queue()))
                .toList();
        if (captures.size() != 1) {
            lines.accept("not compared, since " + spec.queue() + " has " + captures.size()
                    + " cdc connectors in these files, and needs exactly one");
            return List.of();
        }
        ChangeSource capture = (ChangeSource) captures.get(0);
        List<Boolean> results = new ArrayList<>();
        try (SqlSession from = capture.spec().database().open();
                SqlSession to = spec.database().open()) {
            List<SqlTable> hidden = new ArrayList<>();
            List<SqlTable> tables = capture.tables(from, hidden);
            from.rollback();
            TableComparison.prepare(from);
            TableComparison.prepare(to);
            for (SqlTable table : hidden) {
                if (sink.copyOf(to, table) != null) {
                    lines.accept(table.schema() + "." + table.name()
                            + ": cannot be compared, since the user may not read all its rows: see --check");
                    results.add(false);
                }
            }
            for (SqlTable table : tables) {
                CopyTarget.Copy copy = sink.copyOf(to, table);
                if (copy != null) {
                    results.add(new TableComparison(from, to, table, lines).isEqualTo(copy));
                }
            }
        } catch (SQLException e) {
            throw new ConnectorProblem(capture.spec()
                    .database()
                    .redact(spec.database().redact(spec.name() + " cannot be compared: " + e.getMessage())));
        }
        return results;
    }
}
