package io.sluice.connect;

import io.sluice.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes to {@code g/rows} what a capture of the schema {@code public} would. JSON is written with single quotes.
 */
final class ChangeScript {
    private final Rig rig;
    private final List<Message> messages = new ArrayList<>();
    private long seq;

    ChangeScript(Rig rig) {
        this.rig = rig;
    }

    ChangeScript snapshotOfAll(String... tables) {
        seq = 0;
        return about("begin-snapshot", tables);
    }

    ChangeScript about(String op, String... tables) {
        return add(
                op,
                "",
                Stream.of(tables)
                        .map(name -> "'public." + name + "'")
                        .collect(Collectors.joining(",", "{'tables':[", "]}")));
    }

    /** @param columns beside the key {@code id}, each as NAME:TYPE or NAME:TYPE:PARENT */
    ChangeScript table(String name, String... columns) {
        return keyedTable(name, "id", columns);
    }

    ChangeScript keyedTable(String name, String key, String... columns) {
        StringJoiner all = new StringJoiner(",").add("{'name':'id','baseType':'integer'}");
        StringJoiner keys = new StringJoiner(",");
        for (String column : columns) {
            String[] words = column.split(":");
            all.add("{'name':'%s','baseType':'%s'}".formatted(words[0], words[1]));
            if (words.length > 2) {
                keys.add("{'columns':['%s'],'table':'public.%s','references':['id']}".formatted(words[0], words[2]));
            }
        }
        return add(
                "table",
                name,
                "{'schema':'public','name':'%s','columns':[%s],'key':['%s'],'foreignKeys':[%s]}"
                        .formatted(name, all, key, keys));
    }

    ChangeScript add(String op, String table, String body) {
        messages.add(Message.of(body.replace('\'', '"'))
                .withKey("public." + table)
                .withHeader("op", op)
                .withHeader("seq", String.valueOf(++seq)));
        return this;
    }

    ChangeScript withOldId(int id) {
        messages.add(messages.remove(messages.size() - 1).withHeader("old-key", "{\"id\":" + id + "}"));
        return this;
    }

    void send() {
        rig.publish("g/rows", messages.toArray(Message[]::new));
        messages.clear();
    }

    void commit() {
        add("commit", "", "{}").send();
    }
}
