import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Judges each injected error by the exception that the Java client throws. */
class FaultsTest extends ClusterFixture {
    static final TopicPartition FIRST = new TopicPartition("orders", 0);
    static final Duration PATIENCE = Duration.ofSeconds(30);

    interface Call {
        KafkaFuture<?> on(Admin admin);
    }

    @TestFactory
    Stream<DynamicTest> producers() {
        Executable send = producer(Map.of(), it -> it.send(new ProducerRecord<>("orders", "one")).get());
        Executable transaction = producer(Map.of("transactional.id", "billing"), it -> {
            it.initTransactions();
            it.beginTransaction();
            it.send(new ProducerRecord<>("orders", "one"));
            it.commitTransaction();
        });
        return Stream.of(
            judge("Metadata", Errors.TOPIC_AUTHORIZATION_FAILED, send),
            judge("Metadata", Errors.INVALID_TOPIC_EXCEPTION, send),
            judge("Produce", Errors.MESSAGE_TOO_LARGE, send),
            judge("Produce", Errors.TOPIC_AUTHORIZATION_FAILED, send),
            judge("InitProducerId", Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, transaction),
            judge("EndTxn", Errors.PRODUCER_FENCED, transaction));
    }

    @TestFactory
    Stream<DynamicTest> consumers() {
        Executable fetch = consumer("classic", it -> {
            it.assign(List.of(FIRST));
            it.seek(FIRST, 0);
            it.poll(PATIENCE);
        });
        ThrowingConsumer<KafkaConsumer<String, String>> join = it -> {
            it.subscribe(List.of("orders"));
            it.poll(PATIENCE);
        };
        Executable committed = consumer("classic", it -> it.committed(Set.of(FIRST)));
        Executable commit = consumer("classic", it -> it.commitSync(Map.of(FIRST, new OffsetAndMetadata(0))));
        return Stream.of(
            judge("Fetch", Errors.OFFSET_OUT_OF_RANGE, fetch),
            judge("Fetch", Errors.TOPIC_AUTHORIZATION_FAILED, fetch),
            judge("ListOffsets", Errors.TOPIC_AUTHORIZATION_FAILED, consumer("classic", it -> it.endOffsets(Set.of(FIRST)))),
            judge("FindCoordinator", Errors.GROUP_AUTHORIZATION_FAILED, committed),
            judge("OffsetFetch", Errors.GROUP_AUTHORIZATION_FAILED, committed),
            judge("OffsetFetch", Errors.TOPIC_AUTHORIZATION_FAILED, committed),
            judge("OffsetCommit", Errors.OFFSET_METADATA_TOO_LARGE, commit),
            judge("JoinGroup", Errors.GROUP_MAX_SIZE_REACHED, consumer("classic", join)),
            judge("SyncGroup", Errors.GROUP_AUTHORIZATION_FAILED, consumer("classic", join)),
            judge("ConsumerGroupHeartbeat", Errors.GROUP_MAX_SIZE_REACHED, consumer("consumer", join)));
    }

    @TestFactory
    Stream<DynamicTest> admins() {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        var member = new MemberToRemove("one");
        var removal = new RemoveMembersFromConsumerGroupOptions(List.of(member));
        return Stream.of(
            admin("CreateTopics", Errors.POLICY_VIOLATION, it -> it.createTopics(List.of(new NewTopic("new", 1, (short) 1))).all()),
            admin("DeleteTopics", Errors.TOPIC_DELETION_DISABLED, it -> it.deleteTopics(List.of("orders")).all()),
            admin("CreatePartitions", Errors.INVALID_PARTITIONS, it -> it.createPartitions(Map.of("orders", NewPartitions.increaseTo(4))).all()),
            admin("DescribeTopicPartitions", Errors.TOPIC_AUTHORIZATION_FAILED, it -> it.describeTopics(List.of("orders")).allTopicNames()),
            admin("DescribeConfigs", Errors.TOPIC_AUTHORIZATION_FAILED, it -> it.describeConfigs(List.of(topic)).all()),
            admin("IncrementalAlterConfigs", Errors.INVALID_CONFIG, it -> it.incrementalAlterConfigs(Map.of(topic, List.of())).all()),
            admin("DeleteRecords", Errors.OFFSET_OUT_OF_RANGE, it -> it.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(0))).all()),
            admin("DeleteGroups", Errors.NON_EMPTY_GROUP, it -> it.deleteConsumerGroups(List.of("billing")).all()),
            admin("OffsetDelete", Errors.GROUP_SUBSCRIBED_TO_TOPIC, it -> it.deleteConsumerGroupOffsets("billing", Set.of(FIRST)).partitionResult(FIRST)),
            admin("LeaveGroup", Errors.UNKNOWN_MEMBER_ID, it -> it.removeMembersFromConsumerGroup("billing", removal).memberResult(member)),
            admin("ElectLeaders", Errors.ELECTION_NOT_NEEDED, it -> it.electLeaders(ElectionType.PREFERRED, Set.of(FIRST)).all()),
            admin("AlterPartitionReassignments", Errors.NO_REASSIGNMENT_IN_PROGRESS, it -> it.alterPartitionReassignments(Map.of(FIRST, Optional.empty())).all()),
            admin("DescribeUserScramCredentials", Errors.RESOURCE_NOT_FOUND, it -> it.describeUserScramCredentials(List.of("alice")).description("alice")));
    }

    DynamicTest judge(String api, Errors error, Executable action) {
        return DynamicTest.dynamicTest(api + " " + error, () -> {
            reset();
            post("/faults", "{\"api\": \"%s\", \"error\": \"%s\", \"always\": true}".formatted(api, error));
            Throwable thrown = Assertions.assertThrows(Exception.class, action);

            // By name, because the consumer has an OffsetOutOfRangeException of its own.
            String expected = error.exception().getClass().getSimpleName();
            var causes = Stream.iterate(thrown, it -> it != null, Throwable::getCause);
            Assertions.assertTrue(causes.anyMatch(it -> it.getClass().getSimpleName().equals(expected)), thrown::toString);
        });
    }

    DynamicTest admin(String api, Errors error, Call call) {
        return judge(api, error, () -> {
            try (var admin = Admin.create(settings(Map.of()))) {
                call.on(admin).get();
            }
        });
    }

    static Executable producer(Map<String, Object> more, ThrowingConsumer<KafkaProducer<String, String>> use) {
        return () -> {
            var producer = new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
            try {
                use.accept(producer);
            } finally {
                producer.close(Duration.ZERO);
            }
        };
    }

    static Executable consumer(String protocol, ThrowingConsumer<KafkaConsumer<String, String>> use) {
        Map<String, Object> more =
            Map.of("group.id", "billing", "group.protocol", protocol, "auto.offset.reset", "none", "enable.auto.commit", false);
        return () -> {
            var consumer = new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
            try {
                use.accept(consumer);
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        };
    }

    static Map<String, Object> settings(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", broker.get("bootstrap_servers").asText());
        return settings;
    }
}
