package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

const gaveUp = 75

// Copies the topic `in` to `out` in transactions, for ../../faults. Any error ends it, a passing one with gaveUp.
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
		checkCopy(fetches.Err())
		checkCopy(session.Begin())
		var copies []*kgo.Record
		for _, r := range fetches.Records() {
			copies = append(copies, &kgo.Record{Topic: "out", Partition: r.Partition, Value: r.Value})
		}
		checkCopy(session.ProduceSync(ctx, copies...).FirstErr())
		_, err = session.End(ctx, kgo.TryCommit)
		checkCopy(err)
	}
}

// A broker's error is fatal unless it is retriable, or only asks for a new session or transaction.
func checkCopy(err error) {
	var answer *kerr.Error
	if errors.As(err, &answer) && !answer.Retriable {
		switch answer {
		case kerr.UnknownMemberID, kerr.IllegalGeneration, kerr.RebalanceInProgress, kerr.TransactionAbortable:
		default:
			check(err)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(gaveUp)
	}
}
