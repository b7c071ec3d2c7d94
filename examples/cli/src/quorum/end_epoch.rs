//! Implements `quorum end-epoch`.

use std::io::{BufRead, IsTerminal, Write, stderr, stdin};
use std::time::Duration;

use clap::Args;
use examples_support::escape;
use kafka_wire::logs::CLUSTER_METADATA;
use kafka_wire::messages::describe_quorum::ReplicaState;
use kafka_wire::messages::end_quorum_epoch::{ReplicaInfo, RequestPartitionData, RequestTopicData};
use kafka_wire::messages::{EndQuorumEpochRequest, EndQuorumEpochResponse};
use kafka_wire::{ErrorCode, KafkaString};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::quorum::node::{Node, Quorum, find_quorum};
use crate::quorum::{Common, Failure, Result, print, print_json};

/// Options of `quorum end-epoch`.
#[derive(Debug, Args)]
pub(crate) struct EndEpoch {
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Send every voter the same candidates, in this order, as a resigning leader does.
    ///
    /// This rarely replaces a live leader. Only the first candidate starts an election immediately.
    /// The other voters wait and still hear from the leader, so they reject that candidate's
    /// pre-vote (KIP-996).
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    preferred: Vec<i32>,
    /// Cluster id to send; defaults to the cluster's actual id. Voters reject any other id.
    #[arg(long, value_name = "ID")]
    cluster_id: Option<String>,
    /// Epoch to end; defaults to the current one. Voters reject an older epoch. This command
    /// refuses to send a newer epoch, because the voters would adopt it permanently.
    #[arg(long, value_name = "NUMBER")]
    epoch: Option<i32>,
    /// Topic whose leader resigns. Voters accept only the default.
    #[arg(long, value_name = "NAME", default_value = CLUSTER_METADATA)]
    topic: String,
    /// How long to wait for the new epoch.
    #[arg(long, value_name = "SECONDS", default_value = "5", value_parser = super::seconds)]
    wait: Duration,
}

/// Asks the voters for an election and prints the outcome.
pub(crate) async fn run(common: &Common, args: &EndEpoch) -> Result<(), Failure> {
    let (mut node, before) = find_quorum(common.addresses(), common.timeout).await?;
    let current = before.state.leader_epoch;
    if let Some(epoch) = args.epoch.filter(|epoch| *epoch > current) {
        return Err(Failure::Usage(format!(
            "--epoch {epoch} is above the current epoch {current}, and the voters would adopt it \
             permanently; nothing was sent"
        )));
    }
    let cluster_id = match &args.cluster_id {
        Some(id) => id.as_str().into(),
        None => node.cluster_id().await.map_err(Failure::Quorum)?,
    };
    let candidates = candidates(&before, &args.preferred)?;
    if candidates.is_empty() {
        return Err(Failure::Quorum("the leader is the only voter, so it has no successor".into()));
    }
    let requests = candidates.iter().map(|voter| {
        let candidates = ordered(&candidates, voter.replica_id, args);
        (voter.replica_id, request(args, &cluster_id, &before, candidates))
    });
    let requests: Vec<_> = requests.collect();
    if !args.yes && !confirmed(&prompt(&before, &requests))? {
        return Err(Failure::Usage("nothing was sent".into()));
    }

    // Connect to all voters first, so that they receive their requests at the same time. An
    // unreachable voter is not fatal, because the others can still elect a leader.
    let mut voters = Vec::new();
    for (voter_id, request) in requests {
        voters.push((voter_id, before.connect(voter_id, common.timeout).await, request));
    }
    let reached = voters.iter().filter(|(_, voter, _)| voter.is_ok()).count();
    let answers = send(voters).await;
    // A voter that received the request but did not respond may have accepted it.
    let rejections =
        answers.iter().filter(|(_, answer)| matches!(answer, Ok(code) if code.is_error()));
    let all_rejected = rejections.count() == reached;
    if !common.json {
        for (voter_id, answer) in &answers {
            print(format_args!("voter {voter_id}: {}", escape::line(&answer_text(answer))))?;
        }
    }
    let observed =
        observe(common, &before, if all_rejected { Duration::ZERO } else { args.wait }).await;
    let after =
        observed.as_ref().ok().filter(|after| !all_rejected && after.state.leader_epoch > current);
    if common.json {
        print_json(&as_json(&before, &answers, after, observed.as_ref().ok()))?;
    }
    let seen = match (after, &observed) {
        (Some(_), _) if common.json => return Ok(()),
        (Some(after), _) => return print(outcome(&before, after)),
        (None, Ok(Quorum { state, .. })) => {
            let still = if state.leader_epoch == current { " still" } else { "" };
            format!("node {}{still} leads epoch {}", state.leader_id, state.leader_epoch)
        }
        (None, Err(error)) => format!("cannot reach a leader: {error}"),
    };
    Err(Failure::Quorum(match all_rejected {
        true => format!("no voter accepted the request; {seen}"),
        false => format!("no election followed within {:?}: {seen}", args.wait),
    }))
}

/// Returns all voters except the leader. The `preferred` voters come first, in the given order,
/// followed by the rest in descending order of log end offset.
fn candidates<'a>(quorum: &'a Quorum, preferred: &[i32]) -> Result<Vec<&'a ReplicaState>> {
    let leader_id = quorum.state.leader_id;
    let voters =
        || quorum.state.current_voters.iter().filter(|voter| voter.replica_id != leader_id);
    let mut chosen: Vec<&ReplicaState> = Vec::new();
    for id in preferred {
        if chosen.iter().any(|voter| voter.replica_id == *id) {
            return Err(format!("--preferred: node {id} occurs twice; keep one"));
        }
        let voter = voters().find(|voter| voter.replica_id == *id);
        chosen.push(voter.ok_or_else(|| {
            let ids: Vec<_> = voters().map(|voter| voter.replica_id.to_string()).collect();
            format!(
                "--preferred: node {id} is not an eligible successor; choose from {}",
                ids.join(", ")
            )
        })?);
    }
    let mut rest: Vec<_> =
        voters().filter(|voter| !preferred.contains(&voter.replica_id)).collect();
    rest.sort_by_key(|voter| std::cmp::Reverse(voter.log_end_offset));
    chosen.append(&mut rest);
    Ok(chosen)
}

/// Returns the candidate list to send to the voter `voter_id`. That voter is moved to the front,
/// unless `--preferred` fixes the order.
fn ordered(candidates: &[&ReplicaState], voter_id: i32, args: &EndEpoch) -> Vec<ReplicaInfo> {
    let mut candidates = candidates.to_vec();
    if args.preferred.is_empty() {
        candidates.sort_by_key(|candidate| candidate.replica_id != voter_id);
    }
    let info = |candidate: &ReplicaState| ReplicaInfo {
        candidate_id: candidate.replica_id,
        candidate_directory_id: candidate.replica_directory_id,
        ..Default::default()
    };
    candidates.into_iter().map(info).collect()
}

fn request(
    args: &EndEpoch,
    cluster_id: &KafkaString,
    quorum: &Quorum,
    candidates: Vec<ReplicaInfo>,
) -> EndQuorumEpochRequest {
    let partition = RequestPartitionData {
        leader_id: quorum.state.leader_id,
        leader_epoch: args.epoch.unwrap_or(quorum.state.leader_epoch),
        // Version 0 has preferred successors, and version 1 has candidates; each omits the other's
        // field.
        preferred_successors: candidates.iter().map(|candidate| candidate.candidate_id).collect(),
        preferred_candidates: candidates,
        ..Default::default()
    };
    let topic = RequestTopicData {
        topic_name: args.topic.as_str().into(),
        partitions: vec![partition],
        ..Default::default()
    };
    EndQuorumEpochRequest {
        cluster_id: Some(cluster_id.clone()),
        topics: vec![topic],
        ..Default::default()
    }
}

/// The result of sending EndQuorumEpoch to a voter: the error code in its response, or the reason
/// why there was no response.
type Answer = Result<ErrorCode>;

/// Sends all requests concurrently. Returns the results sorted by voter id.
async fn send(voters: Vec<(i32, Result<Node>, EndQuorumEpochRequest)>) -> Vec<(i32, Answer)> {
    let mut tasks = JoinSet::new();
    for (voter_id, voter, request) in voters {
        tasks.spawn(async move {
            let answer = match voter {
                Ok(mut voter) => voter.send(&request).await,
                Err(error) => Err(error),
            };
            (voter_id, answer.map(|response| error_of(&response)))
        });
    }
    let mut answers = tasks.join_all().await;
    answers.sort_by_key(|(voter_id, _)| *voter_id);
    answers
}

/// Returns the response's top-level error code if it is set, and otherwise the partition's.
fn error_of(response: &EndQuorumEpochResponse) -> ErrorCode {
    let mut partitions = response.topics.iter().flat_map(|topic| &topic.partitions);
    match response.error_code {
        ErrorCode::NONE => {
            partitions.next().map_or(ErrorCode::NONE, |partition| partition.error_code)
        }
        error => error,
    }
}

fn answer_text(answer: &Answer) -> String {
    match answer {
        Ok(ErrorCode::NONE) => "accepted".to_owned(),
        Ok(error) => error.to_string(),
        Err(error) => error.clone(),
    }
}

/// Polls the quorum until it has a leader in a later epoch than `before`, or until `wait` elapses.
/// Returns the result of the last poll.
async fn observe(common: &Common, before: &Quorum, wait: Duration) -> Result<Quorum> {
    let deadline = Instant::now() + wait;
    loop {
        // During an election no node can describe the quorum, and the former leader may close its
        // connections.
        let addresses = common.addresses().chain(before.addresses());
        let observed = match find_quorum(addresses, common.timeout).await {
            Ok((_, quorum)) if quorum.state.leader_id < 0 => {
                Err("the quorum reports no leader".to_owned())
            }
            Ok((_, quorum)) if quorum.state.leader_epoch > before.state.leader_epoch => {
                return Ok(quorum);
            }
            Ok((_, quorum)) => Ok(quorum),
            Err(failure) => Err(failure.text()),
        };
        if Instant::now() >= deadline {
            return observed;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

fn outcome(before: &Quorum, after: &Quorum) -> String {
    let old = &before.state;
    let new = &after.state;
    match old.leader_id == new.leader_id {
        true => format!(
            "node {} leads again, in epoch {} (before: epoch {}); the voters re-elected it",
            new.leader_id, new.leader_epoch, old.leader_epoch
        ),
        false => format!(
            "node {} leads epoch {} (before: node {}, epoch {}); the voters elected it",
            new.leader_id, new.leader_epoch, old.leader_id, old.leader_epoch
        ),
    }
}

/// Builds the confirmation prompt, which lists the requests to be sent.
fn prompt(quorum: &Quorum, requests: &[(i32, EndQuorumEpochRequest)]) -> String {
    let state = &quorum.state;
    let mut text = format!("node {} leads epoch {}\n", state.leader_id, state.leader_epoch);
    for (voter_id, request) in requests {
        let cluster_id = request.cluster_id.as_deref().unwrap_or_default();
        for topic in &request.topics {
            for partition in &topic.partitions {
                text += &format!(
                    "EndQuorumEpoch to voter {voter_id}: end epoch {} of leader {}, candidates {:?}, \
                     cluster {}, topic {}\n",
                    partition.leader_epoch,
                    partition.leader_id,
                    partition.preferred_successors,
                    escape::line(cluster_id),
                    escape::line(&topic.topic_name),
                );
            }
        }
    }
    text
}

/// Asks for confirmation on the terminal. Without a terminal, `--yes` is required.
fn confirmed(prompt: &str) -> Result<bool> {
    if !stdin().is_terminal() {
        return Err("confirmation requires a terminal; add --yes".to_owned());
    }
    write!(stderr(), "{prompt}send? [y/N] ")
        .map_err(|error| format!("cannot write the prompt: {error}"))?;
    let mut line = String::new();
    stdin()
        .lock()
        .read_line(&mut line)
        .map_err(|error| format!("cannot read the confirmation: {error}"))?;
    Ok(matches!(line.trim(), "y" | "Y" | "yes"))
}

fn as_json(
    before: &Quorum,
    answers: &[(i32, Answer)],
    after: Option<&Quorum>,
    observed: Option<&Quorum>,
) -> serde_json::Value {
    let leader = |quorum: &Quorum| json!({"leaderId": quorum.state.leader_id, "leaderEpoch": quorum.state.leader_epoch});
    let answers = answers.iter().map(|(voter_id, answer)| match answer {
        Ok(error) => json!({"nodeId": voter_id, "errorCode": error.0, "error": error.name()}),
        Err(text) => json!({"nodeId": voter_id, "failure": text}),
    });
    json!({
        "before": leader(before),
        "answers": answers.collect::<Vec<_>>(),
        "after": after.map(leader),
        "observed": observed.map(leader),
    })
}
