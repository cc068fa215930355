package io.sluice.connect.postgres;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gets committed transactions from a {@link WalStream}, whole and in the order of their commits. */
public interface WalListener {
    /** The columns that a table had when the following changes were made. @param table {@code schema.table} */
    record Relation(String table, List<Column> columns) {}

    record Column(String name, long typeOid) {}

    /**
     * The values of a changed row, as texts.
     *
     * @param before null for an insert, and for an update without REPLICA IDENTITY FULL that keeps the key
     * @param after null for a delete
     * @param whole false if {@code after} lacks a value, such as a large one that has not changed
     */
    record Change(
            String table,
            boolean update,
            @Nullable List<@Nullable String> before,
            @Nullable List<@Nullable String> after,
            boolean whole) {}

    void begin(int xid, long committedMs);

    /** Comes before a table's first change, and again after each ALTER. */
    void relation(Relation relation) throws SQLException, InterruptedException;

    void change(Change change) throws SQLException, InterruptedException;

    void truncate(Set<String> tables) throws SQLException, InterruptedException;

    /** @param lsn the end of the transaction */
    void commit(long lsn) throws SQLException, InterruptedException;
}
