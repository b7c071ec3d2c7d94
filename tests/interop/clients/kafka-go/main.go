// The `consume` step of ../README.md with kafka-go. It omits headers, and exits without leaving the group.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"log"
	"os"
	"strconv"

	"github.com/segmentio/kafka-go"
)

func main() {
	if len(os.Args) != 6 || os.Args[1] != "consume" {
		log.Fatal("usage: kafka-go consume BOOTSTRAP TOPIC GROUP COUNT")
	}
	config := kafka.ReaderConfig{Brokers: []string{os.Args[2]}, Topic: os.Args[3], GroupID: os.Args[4]}
	if _, set := os.LookupEnv("READ_COMMITTED"); set {
		config.IsolationLevel = kafka.ReadCommitted
	}
	count, err := strconv.Atoi(os.Args[5])
	check(err)

	// The reader is never closed, because Close waits up to ten seconds for the pending fetch.
	reader := kafka.NewReader(config)
	out := json.NewEncoder(os.Stdout)
	var message kafka.Message
	for range count {
		message, err = reader.FetchMessage(context.Background())
		check(err)
		check(out.Encode(map[string]any{
			"partition": message.Partition, "offset": message.Offset,
			"key": hexOrNull(message.Key), "value": hexOrNull(message.Value),
		}))
	}
	check(reader.CommitMessages(context.Background(), message))
}

func hexOrNull(data []byte) any {
	if data == nil {
		return nil
	}
	return hex.EncodeToString(data)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
