package io.sluice.connect.sink;

import io.sluice.connect.change.TableDescription;
import io.sluice.connect.change.TableDescription.Column;
import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.jdbc.UniqueKeys;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Finds the statements that give the target the tables and columns of the source. It never drops a table or a column.
 *
 * @param described by the source's {@code schema.table}
 */
record TablePlan(
        SqlSession session, SchemaSettings settings, ConnectorStatus status, Map<String, TableDescription> described) {
    /** A message must not bring SQL of its own. */
    private static final Pattern TYPE = Pattern.compile("(\"char\"|\"bit\"|\\w+)(\\(\\d+(,-?\\d+)?\\)"
            + "| (varying|precision|with|without|time|zone|year|month|day|hour|minute|second|to)){0,6}(\\[]){0,6}");

    /**
     * @param replaced the tables whose rows all follow; only these can be created
     * @param copied whether the sink has written a table before; only then it follows a new key
     */
    List<String> statements(Set<String> replaced, Predicate<String> copied) throws SQLException {
        Set<String> statements = new LinkedHashSet<>();
        List<String> last = new ArrayList<>();
        for (TableDescription source : described.values()) {
            SqlTable copy = settings.findCopy(session, source.fullName());
            if (copy != null && hasKey(copy, source.key())) {
                statements.addAll(extend(source, copy, List.of()));
            } else if (copy != null) {
                statements.addAll(
                        rekey(source, copy, replaced.contains(source.fullName()) && copied.test(source.fullName())));
            } else if (replaced.contains(source.fullName())) {
                create(source, statements, last);
            }
        }
        if (!settings.create() && !statements.isEmpty()) {
            throw new ConnectorProblem("the copy lacks a table, column or key of the source: set create: true, or "
                    + statements.iterator().next());
        }
        statements.addAll(last);
        return List.copyOf(statements);
    }

    /** A crash must not leave a table without its foreign keys, and MariaDB commits each statement. */
    private void create(TableDescription source, Set<String> statements, List<String> last) throws SQLException {
        String name = sql(source.fullName());
        StringJoiner create = new StringJoiner(", ", "CREATE TABLE " + name + " (", ")");
        source.columns().forEach(column -> create.add(definition(source, column)));
        create.add("PRIMARY KEY " + names(source.key()));
        if (session.dialect() == SqlDialect.MARIADB) {
            foreignKeys(source).forEach(create::add);
            statements.add("SET STATEMENT foreign_key_checks = 0 FOR " + create + " ENGINE=InnoDB");
            return;
        }
        String schema = settings.schemaOf(session, source.fullName());
        if (session.row("SELECT 1 FROM pg_namespace WHERE nspname = ?", schema).isEmpty()) {
            statements.add("CREATE SCHEMA " + quote(schema));
        }
        statements.add(create.toString());
        foreignKeys(source).forEach(key -> last.add("ALTER TABLE " + name + " ADD " + key + " DEFERRABLE"));
        // Without an index, each deleted parent would scan all children. MariaDB makes one by itself.
        source.foreignKeys().stream()
                .filter(key -> Collections.indexOfSubList(source.key(), key.columns()) != 0)
                .forEach(key -> last.add("CREATE INDEX ON " + name + " " + names(key.columns())));
    }

    private Set<String> foreignKeys(TableDescription source) throws SQLException {
        Set<String> clauses = new LinkedHashSet<>();
        for (TableDescription.ForeignKey key : source.foreignKeys()) {
            if (settings.tables().matches(key.table()) && refersToPrimaryKey(key)) {
                clauses.add("FOREIGN KEY " + names(key.columns()) + " REFERENCES " + sql(key.table()) + " "
                        + names(key.references()));
            } else if (settings.create()) {
                LoggerFactory.getLogger(TablePlan.class)
                        .warn(
                                "{}: the foreign key {} of {} is left out:"
                                        + " it does not refer to the primary key of a copied table",
                                status.name(),
                                key.name(),
                                source.fullName());
            }
        }
        return clauses;
    }

    private boolean refersToPrimaryKey(TableDescription.ForeignKey key) throws SQLException {
        TableDescription parent = described.get(key.table());
        if (parent != null) {
            return parent.key().equals(key.references());
        }
        SqlTable copy = settings.findCopy(session, key.table());
        return copy != null && hasKey(copy, key.references());
    }

    private static boolean hasKey(SqlTable copy, List<String> names) {
        return isKey(copy.key(), names);
    }

    private static boolean isKey(List<SqlColumn> key, List<String> names) {
        return key.size() == names.size()
                && key.stream().allMatch(column -> names.stream().anyMatch(column.name()::equalsIgnoreCase));
    }

    /** @param mayEmpty whether the rows are the sink's own, and a snapshot replaces them */
    private List<String> rekey(TableDescription source, SqlTable copy, boolean mayEmpty) throws SQLException {
        boolean maria = session.dialect() == SqlDialect.MARIADB;
        boolean hasPrimary = !SqlTable.read(session, settings.copyOf(session, source.fullName()))
                .key()
                .isEmpty();
        String alter = "ALTER TABLE " + copy.sql() + " ";
        String addKey = "ADD PRIMARY KEY " + names(source.key());
        String cause = "table " + copy.name() + " must have the source's primary key " + names(source.key());
        if (!settings.changeKeys()) {
            throw new ConnectorProblem(cause + ": change it, or remove changeKeys: false");
        } else if (!hasPrimary && UniqueKeys.read(session, copy).stream().anyMatch(key -> isKey(key, source.key()))) {
            return Stream.concat(extend(source, copy, List.of()).stream(), Stream.of(alter + addKey))
                    .toList();
        } else if (!settings.create() || !mayEmpty) {
            throw new ConnectorProblem(cause + ": change it, or rename its columns");
        }
        List<String> drops = ForeignKey.readAll(session).stream()
                .filter(key -> key.parent().table().equals(copy.sql()))
                .map(ForeignKey::dropSql)
                .toList();
        if (!drops.isEmpty()) {
            throw new ConnectorProblem(
                    cause + ": drop the foreign keys that refer to it, and the sink changes the key: "
                            + String.join("; ", drops));
        }
        RowStatements rows = new RowStatements(session, copy, false);
        if (!rows.rules().trigger().isEmpty()) {
            throw new ConnectorProblem(cause + ", but emptying it would fire the trigger "
                    + rows.rules().trigger() + ": change the key yourself, or drop the trigger for a while");
        }
        List<SqlColumn> former = hasPrimary ? copy.key() : List.of();
        StringJoiner changes = new StringJoiner(", ", alter, "");
        if (hasPrimary) {
            changes.add(maria ? "DROP PRIMARY KEY" : "DROP CONSTRAINT " + primaryKeyName(copy));
        }
        if (hasPrimary && maria) {
            // Its own foreign keys may have used the primary key as their index.
            changes.add(
                    "ADD INDEX " + names(former.stream().map(SqlColumn::name).toList()));
        }
        copy.columns().forEach(column -> retype(source, column, former).ifPresent(changes::add));
        // The old rows may lack the new key, or share it.
        List<String> statements = new ArrayList<>(extend(source, copy, former));
        statements.addAll(List.of(rows.deleteAllSql(), changes.add(addKey).toString()));
        return statements;
    }

    private String primaryKeyName(SqlTable copy) throws SQLException {
        return quote(session.row(
                        "SELECT conname FROM pg_constraint WHERE conrelid = ?::regclass AND contype = 'p'", copy.sql())
                .get(0));
    }

    /** A column that leaves the key may become NULL. MariaDB takes no large text into a key. */
    private Optional<String> retype(TableDescription source, SqlColumn column, List<SqlColumn> formerKey) {
        boolean maria = session.dialect() == SqlDialect.MARIADB;
        if (source.key().stream().anyMatch(column.name()::equalsIgnoreCase)) {
            return source.columns().stream()
                    .filter(each -> maria && each.name().equalsIgnoreCase(column.name()))
                    .filter(each -> column.details().definition().matches("long(text|blob)"))
                    .map(each -> "MODIFY " + definition(source, each))
                    .findFirst();
        } else if (!formerKey.contains(column) || !column.required()) {
            return Optional.empty();
        }
        String exact = column.details().definition().startsWith("varchar")
                        && !column.details().foldsText()
                ? MariaTypes.EXACT
                : "";
        return Optional.of(
                maria
                        ? "MODIFY " + column.sql() + " " + column.details().definition() + exact + " NULL"
                        : "ALTER " + column.sql() + " DROP NOT NULL");
    }

    /** @param loosened columns that are about to lose their NOT NULL */
    private List<String> extend(TableDescription source, SqlTable copy, List<SqlColumn> loosened) {
        for (SqlColumn column : copy.columns()) {
            if (column.isComputed()
                    || source.columns().stream().anyMatch(each -> each.name().equalsIgnoreCase(column.name()))) {
                continue;
            }
            String cause = "the source has no column " + copy.name() + "." + column.name();
            if (column.required() && !loosened.contains(column)) {
                throw new ConnectorProblem(cause + ": in the copy, drop or rename it, or give it a default");
            }
            status.warn(cause);
        }
        return source.columns().stream()
                .filter(column ->
                        copy.columns().stream().noneMatch(each -> each.name().equalsIgnoreCase(column.name())))
                .map(column -> "ALTER TABLE " + copy.sql() + " ADD " + definition(source, column))
                .toList();
    }

    private String definition(TableDescription source, Column column) {
        if (!TYPE.matcher(column.baseType()).matches()) {
            throw new ConnectorProblem("column " + source.name() + "." + column.name() + " has the unknown type '"
                    + column.baseType() + "': create it by hand");
        }
        return quote(column.name()) + " "
                + (session.dialect() == SqlDialect.MARIADB ? MariaTypes.of(source, column) : column.baseType());
    }

    private String sql(String source) throws SQLException {
        return settings.sqlOf(session, source);
    }

    private String names(List<String> columns) {
        return columns.stream().map(this::quote).collect(Collectors.joining(", ", "(", ")"));
    }

    private String quote(String name) {
        return session.dialect().quote(name);
    }
}
