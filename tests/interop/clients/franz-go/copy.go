package main

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Copies the topic `in` to `out` in transactions, for ../../faults. Any error ends it.
func copyAll(seeds []string) {
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(seeds...),
		kgo.TransactionalID("copy"),
		kgo.ConsumerGroup("copy"),
		kgo.ConsumeTopics("in"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(100*time.Millisecond),
	)
	check(err)
	for {
		fetches := session.PollFetches(ctx)
		check(fetches.Err())
		check(session.Begin())
		var copies []*kgo.Record
		for _, r := range fetches.Records() {
			copies = append(copies, &kgo.Record{Topic: "out", Partition: r.Partition, Value: r.Value})
		}
		check(session.ProduceSync(ctx, copies...).FirstErr())
		_, err = session.End(ctx, kgo.TryCommit)
		check(err)
	}
}
