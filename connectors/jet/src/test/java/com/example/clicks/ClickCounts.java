package com.example.clicks;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.WindowDefinition;
import io.sluice.jet.SluiceJet;
import io.sluice.jet.SluiceRecord;
import io.sluice.protocol.StartPosition;
import java.util.List;

/** Counts clicks by page and second. The key of a click is its page, and the body its time in ms. */
public final class ClickCounts {
    private ClickCounts() {}

    /** Runs one member on this machine. Start it two or three times, and kill one. */
    public static void main(String[] args) {
        SluiceJet sluice = SluiceJet.of(System.getenv("SLUICE_URL"));
        submit(Hazelcast.newHazelcastInstance(member("clicks", 5801, List.of(5801, 5802, 5803))), sluice);
    }

    static Job submit(HazelcastInstance member, SluiceJet sluice) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(sluice.stream("web/clicks", StartPosition.EARLIEST))
                .withTimestamps(click -> Long.parseLong(click.text()), 0)
                .groupingKey(SluiceRecord::key)
                .window(WindowDefinition.tumbling(1_000))
                .aggregate(AggregateOperations.counting())
                .map(window -> SluiceRecord.of(window.key(), window.start() + " " + window.result()))
                .writeTo(sluice.sink("web/counts"));
        JobConfig exact = new JobConfig()
                .setName("click-counts")
                .setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                .setSnapshotIntervalMillis(500);
        return member.getJet().newJobIfAbsent(pipeline, exact);
    }

    /** A member that stays on the loopback interface. */
    static Config member(String cluster, int port, List<Integer> allPorts) {
        Config config = new Config()
                .setClusterName(cluster)
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.partition.count", "23");
        config.getJetConfig().setEnabled(true);
        config.getNetworkConfig().setPort(port).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        allPorts.forEach(each -> join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + each));
        return config;
    }
}
