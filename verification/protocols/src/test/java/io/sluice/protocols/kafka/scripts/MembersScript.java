package io.sluice.protocols.kafka.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Members of one group come, go, crash and stall. In each phase of a rebalance, right and wrong requests probe the
 * coordinator. Brokers may elect any leader, so the notes never name it.
 */
final class MembersScript implements BrokerScript {
    private static final int STEPS = 8;
    /** The shortest session that the brokers allow. */
    private static final int SHORT_MS = 6_000;

    private final ScriptedBroker broker;
    private final String group;
    private final Random random;
    private final List<String> notes;
    private final Style style;
    private final Mishap mishap;
    private final ScriptedLink link;
    private final List<ScriptedMember> members = new ArrayList<>();
    private ScriptedMember leader;
    private int lastName;

    enum Style {
        EAGER,
        COOPERATIVE,
        STATIC
    }

    /** Each takes a timeout, so a script has only one. */
    enum Mishap {
        CRASH,
        STALL,
        LEADER_STALL
    }

    MembersScript(ScriptedBroker broker, String group, Random random, List<String> notes, Style style, Mishap mishap) {
        this.broker = broker;
        this.group = group;
        this.random = random;
        this.notes = notes;
        this.style = style;
        this.mishap = mishap;
        this.link = new ScriptedLink(broker);
    }

    @Override
    public void beforeRestart() throws Exception {
        broker.make(group, 1);
        noteGroup();
        arrive(1);
        steps();
        arrive(2);
        notes.add(mishap.name());
        switch (mishap) {
            case CRASH -> crash(any());
            case STALL -> stall(any());
            case LEADER_STALL -> stallLeader();
        }
        members.forEach(each -> each.rebalanceMs = ScriptedMember.LONG_MS);
        resubscribe(any());
        close();
    }

    @Override
    public void afterRestart() throws Exception {
        noteGroup();
        members.forEach(
                each -> notes.add("after the restart: " + link.errors(each.heartbeat()) + link.errors(each.commit(1))));
        reconnect(any());
        // Kafka has kept only the elected assignor, so it would take a repeated join for a change.
        resubscribe(any());
        steps();
        delete();
        while (!members.isEmpty()) {
            leave(any());
        }
        delete();
    }

    private void steps() throws Exception {
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(members.size() > 1 ? 7 : 4)) {
                case 0 -> arrive(1 + random.nextInt(3));
                case 1 -> resubscribe(any());
                case 2 -> reconnect(any());
                case 3 -> interruptAssignment();
                case 4 -> repeatJoins();
                default -> leave(any());
            }
        }
    }

    private ScriptedMember any() {
        return members.get(random.nextInt(members.size()));
    }

    private void arrive(int count) throws IOException {
        notes.add(count + " arrive together");
        ScriptedMember owner = members.isEmpty() ? null : any();
        for (int i = 0; i < count; i++) {
            ScriptedMember member = new ScriptedMember(broker, group, "m" + ++lastName, style);
            members.add(member);
            member.introduce();
            member.beginJoin();
        }
        if (owner != null) {
            awaitRebalance();
            probe(owner);
        }
        settle();
        if (owner != null && style == Style.COOPERATIVE) {
            resubscribe(owner);
        }
    }

    private void resubscribe(ScriptedMember member) throws IOException {
        beginRebalance(member);
        settle();
    }

    private void beginRebalance(ScriptedMember member) throws IOException {
        notes.add(member.name + " changes its subscription");
        member.revision++;
        member.beginJoin();
        Eventually.gets(() -> !describe().groupState().equals("Stable"));
    }

    /** A static member also restarts, which fences its former self. */
    private void reconnect(ScriptedMember member) throws IOException {
        member.link.close();
        if (style == Style.STATIC) {
            List<ApiMessage> former = List.of(
                    member.heartbeat(), member.commit(0), member.sync(List.of()), member.join(), member.leave());
            member.introduce();
            member.beginJoin();
            notes.add("restarts in generation " + member.joined().generationId());
            notes.add("its former self: " + former.stream().map(link::errors).toList());
        }
        member.link.send(member.sync(List.of()));
        notes.add("reconnects: " + member.synced());
        noteGroup();
    }

    /** Only the leader's causes a rebalance. */
    private void repeatJoins() throws IOException {
        for (ScriptedMember member : followers()) {
            member.beginJoin();
            notes.add("a follower repeats its join: " + member.joined().generationId());
        }
        leader.beginJoin();
        awaitRebalance();
        settle();
    }

    private void interruptAssignment() throws IOException {
        beginRebalance(any());
        joinAll();
        arrive(1);
    }

    private void leave(ScriptedMember member) throws IOException {
        notes.add(member.name + " leaves: " + link.errors(member.leave()));
        remove(member);
        noteGone(member);
        if (!members.isEmpty()) {
            probe(any());
            settle();
        }
    }

    private void remove(ScriptedMember member) throws IOException {
        members.remove(member);
        member.link.close();
    }

    private void crash(ScriptedMember member) throws IOException {
        member.sessionMs = SHORT_MS;
        beginRebalance(member);
        joinAll();
        syncAll();
        remove(member);
        awaitRebalance();
        settle();
        noteGone(member);
    }

    /** Its session lasts, but it does not join. A static member is only expelled when it also fails to sync. */
    private void stall(ScriptedMember member) throws IOException {
        joinWithShortTimeout();
        syncAll();
        remove(member);
        beginRebalance(any());
        joinAll();
        syncAll();
        if (style == Style.STATIC) {
            awaitRebalance();
            joinAll();
            syncAll();
        }
        noteGone(member);
    }

    private void stallLeader() throws IOException {
        joinWithShortTimeout();
        for (ScriptedMember member : followers()) {
            member.link.send(member.sync(List.of()));
        }
        for (ScriptedMember member : followers()) {
            notes.add("a follower has waited: " + member.synced());
        }
        notes.add("the leader is late: " + link.errors(leader.sync(members)));
        leader.introduce();
        leader.beginJoin();
        awaitRebalance();
        joinAll();
        syncAll();
    }

    private void joinWithShortTimeout() throws IOException {
        members.forEach(each -> each.rebalanceMs = SHORT_MS);
        beginRebalance(any());
        joinAll();
    }

    private List<ScriptedMember> followers() {
        return members.stream().filter(each -> !each.equals(leader)).toList();
    }

    private void awaitRebalance() {
        Eventually.gets(() -> {
            DescribedGroup now = describe();
            return now.groupState().equals("PreparingRebalance")
                    && now.members().size() == members.size();
        });
    }

    private void settle() throws IOException {
        joinAll();
        probe(any());
        syncAll();
        probe(any());
    }

    private void joinAll() throws IOException {
        for (ScriptedMember member : members) {
            member.beginJoin();
        }
        List<String> led = new ArrayList<>();
        for (ScriptedMember member : members) {
            JoinGroupResponseData answer = member.joined();
            notes.add(member.name + " is in generation " + answer.generationId() + " of " + answer.protocolName());
            leader = answer.leader().equals(member.id) ? member : leader;
            answer.members()
                    .forEach(each -> led.add(ScriptedMember.describe(each.metadata()) + "/" + each.groupInstanceId()));
        }
        notes.add("the leader sees " + led.stream().sorted().toList());
    }

    private void syncAll() throws IOException {
        for (ScriptedMember member : members) {
            member.link.send(member.sync(member.equals(leader) ? members : List.of()));
        }
        for (ScriptedMember member : members) {
            notes.add(member.name + " gets " + member.synced());
        }
    }

    private void probe(ScriptedMember member) {
        int offset = random.nextInt(1_000);
        int other = member.generation + (random.nextBoolean() ? 1 : -1);
        List<ApiMessage> wrong = List.of(
                member.heartbeat().setGenerationId(other),
                member.heartbeat().setGroupInstanceId("stranger"),
                member.heartbeat().setGroupId("none"),
                member.sync(List.of()).setGenerationId(other),
                member.sync(List.of()).setGroupId("none"),
                member.commit(offset + 1).setGenerationIdOrMemberEpoch(other),
                member.commit(offset + 2).setGenerationIdOrMemberEpoch(-1),
                member.commit(offset + 3)
                        .setGenerationIdOrMemberEpoch(-1)
                        .setMemberId("")
                        .setGroupInstanceId(null),
                member.commit(offset + 4).setGroupInstanceId(null),
                member.commit(offset).setGroupId("none"),
                member.join().setProtocolType("connect"),
                member.join().setSessionTimeoutMs(SHORT_MS - 1),
                member.join().setMemberId("stranger").setGroupInstanceId(null),
                member.join().setGroupId(""),
                member.join().setGroupId("none"),
                member.leave().setGroupId("none"));
        int choice = random.nextInt(wrong.size());
        notes.add("heartbeat " + link.errors(member.heartbeat()) + ", commit " + link.errors(member.commit(offset)));
        notes.add("wrong request " + choice + ": " + link.errors(wrong.get(choice)));
        noteGroup();
    }

    private void noteGone(ScriptedMember member) {
        notes.add("a former member: "
                + Stream.of(member.heartbeat(), member.commit(0), member.sync(List.of()), member.join(), member.leave())
                        .map(link::errors)
                        .toList());
        noteGroup();
    }

    private DescribedGroup describe() {
        return ((DescribeGroupsResponseData) link.ask(new DescribeGroupsRequestData().setGroups(List.of(group)))
                        .data())
                .groups()
                .get(0);
    }

    private void noteGroup() {
        DescribedGroup now = describe();
        var offsets = (OffsetFetchResponseData)
                link.ask(new OffsetFetchRequestData().setGroupId(group).setTopics(null))
                        .data();
        notes.add("group %s %s/%s %s, offsets %s"
                .formatted(
                        now.groupState(),
                        now.protocolType(),
                        now.protocolData(),
                        now.members().stream().map(MembersScript::text).sorted().toList(),
                        offsets.topics().stream()
                                .map(each -> each.partitions().get(0).committedOffset())
                                .toList()));
    }

    private static String text(DescribedGroupMember member) {
        return String.join(
                " ",
                member.groupInstanceId(),
                member.clientId() + member.clientHost(),
                ScriptedMember.describe(member.memberMetadata()),
                new String(member.memberAssignment(), UTF_8));
    }

    private void delete() throws InterruptedException {
        Admin admin = broker.admin();
        notes.add("delete the offset: "
                + ScriptedBroker.outcome(admin.deleteConsumerGroupOffsets(group, Set.of(new TopicPartition(group, 0)))
                        .all()));
        noteGroup();
        notes.add("delete the group: "
                + ScriptedBroker.outcome(
                        admin.deleteConsumerGroups(List.of(group)).all()));
        noteGroup();
    }

    @Override
    public void close() throws IOException {
        link.close();
        for (ScriptedMember member : members) {
            member.link.close();
        }
    }
}
