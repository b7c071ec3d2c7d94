//! Runs a client's transactional copy while leaders and coordinators move, nodes stop, and
//! responses to applied requests are dropped. Every record must arrive exactly once and in order.
//!
//! usage: faults ROUNDS COMMAND...
//!
//! The command gets the bootstrap servers as its last argument. It copies the topic `in` to the same
//! partitions of `out`, with `copy` as its group id and transactional id. After a timeout or an
//! aborted transaction it may exit with code 75, and is then started again, a few times in each round.
//! Any other exit fails the check.

use std::error::Error;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use kafka_test_cluster::kafka_wire::messages::{
    EndTxnRequest, ProduceRequest, TxnOffsetCommitRequest,
};
use kafka_test_cluster::{Cluster, Fault};

const NODES: i32 = 3;
const PARTITIONS: [i32; 3] = [0, 1, 2];
/// The records that each partition gets in each round.
const RECORDS: i64 = 4;
/// The exit code of a client that met a passing error: `EX_TEMPFAIL`.
const GAVE_UP: i32 = 75;
/// A round has one fault. A client that gives up more often is kept from working by the cluster.
const RESTARTS_PER_ROUND: usize = 3;

struct Client {
    command: Command,
    process: Child,
    restarts: usize,
}

impl Client {
    /// Whether the process has given up. Any other exit is an error.
    fn has_given_up(&mut self) -> Result<bool, Box<dyn Error>> {
        match self.process.try_wait()? {
            None => Ok(false),
            Some(status) if status.code() == Some(GAVE_UP) => Ok(true),
            Some(status) => Err(format!("the client met a fatal error ({status})").into()),
        }
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [rounds, program, arguments @ ..] = &arguments[..] else {
        return Err("usage: faults ROUNDS COMMAND...".into());
    };
    let cluster = Cluster::builder().nodes(3).topic("in", 3).topic("out", 3).start()?;
    let mut command = Command::new(program);
    command.args(arguments).arg(cluster.bootstrap_servers());
    let mut client = Client { process: command.spawn()?, command, restarts: 0 };
    let (rounds, mut faults) = (rounds.parse::<i32>()?, Vec::new());
    for round in 0..rounds {
        faults.extend(inject_fault(&cluster, round));
        let end = i64::from(round + 1) * RECORDS;
        for partition in PARTITIONS {
            cluster.append("in", partition, (end - RECORDS..end).map(|number| number.to_string()));
        }

        let max_restarts = client.restarts + RESTARTS_PER_ROUND;
        for partition in PARTITIONS {
            wait(&cluster, &mut client, partition, end, max_restarts)
                .map_err(|error| format!("round {round}: {error}"))?;
        }
    }
    client.has_given_up()?;

    let values = |topic, partition| {
        let records = cluster.committed_records(topic, partition);
        records.into_iter().map(|record| record.value).collect::<Vec<_>>()
    };
    for partition in PARTITIONS {
        let copied = values("out", partition);
        if copied != values("in", partition) {
            return Err(format!("partition {partition} has {copied:?}").into());
        }
    }
    if faults.iter().any(|fault| fault.fired() == 0) {
        return Err("a fault did not fire".into());
    }
    println!("{rounds} rounds, {} answers lost, {} restarts", faults.len(), client.restarts);
    Ok(())
}

/// Sets the trouble of one round. The kinds and the nodes take turns.
fn inject_fault(cluster: &Cluster, round: i32) -> Option<Fault> {
    (1..=NODES).for_each(|node| cluster.start_node(node));
    let next = |node: Option<i32>| node.unwrap_or(0) % NODES + 1;
    match round % 8 {
        0 => return Some(cluster.fault::<ProduceRequest>().after_effect().close()),
        1 => {
            for (topic, index) in
                PARTITIONS.iter().flat_map(|index| [("in", *index), ("out", *index)])
            {
                cluster.move_leader(topic, index, next(cluster.leader(topic, index)));
            }
        }
        2 => return Some(cluster.fault::<EndTxnRequest>().after_effect().close()),
        3 => cluster.move_group_coordinator("copy", next(cluster.group_coordinator("copy"))),
        4 => return Some(cluster.fault::<TxnOffsetCommitRequest>().after_effect().close()),
        5 => cluster
            .move_transaction_coordinator("copy", next(cluster.transaction_coordinator("copy"))),
        6 => cluster.stop_node(cluster.transaction_coordinator("copy")?),
        _ => cluster.stop_node(cluster.group_coordinator("copy")?),
    }
    None
}

fn wait(
    cluster: &Cluster,
    client: &mut Client,
    partition: i32,
    end: i64,
    max_restarts: usize,
) -> Result<(), Box<dyn Error>> {
    let start = Instant::now();
    loop {
        let committed = cluster.wait_until_committed("copy", "in", partition, end);
        match committed.timeout(Duration::from_millis(200)).blocking() {
            Ok(_) => return Ok(()),
            Err(late) if start.elapsed() > Duration::from_secs(180) => return Err(late.into()),
            Err(_) if !client.has_given_up()? => {}
            Err(_) if client.restarts == max_restarts => {
                return Err(
                    format!("the client gave up after {RESTARTS_PER_ROUND} restarts").into()
                );
            }
            Err(_) => {
                // Ends the session and the transaction of the process that has gone.
                cluster.advance(Duration::from_secs(120));
                client.process = client.command.spawn()?;
                client.restarts += 1;
            }
        }
    }
}
