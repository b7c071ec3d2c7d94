//! Processes the same input lines as `Patterns.java`, by listing transactional ids.

use std::io::{BufRead, stdin};

use kafka_coordinator::transactions::{Output, TransactionConfig, Transactions};
use kafka_wire::messages::{
    InitProducerIdRequest, ListTransactionsRequest, ListTransactionsResponse,
};
use serde_json::json;

pub fn serve() {
    let mut lines = stdin().lock().lines().map(|line| line.expect("reads standard input"));
    let names: Vec<String> = serde_json::from_str(&lines.next().unwrap()).unwrap();
    let mut transactions = Transactions::new(TransactionConfig::default(), 0, 0..i64::MAX);
    for name in names {
        let transactional_id = Some(name.into());
        let init = InitProducerIdRequest {
            transactional_id,
            transaction_timeout_ms: 1,
            ..Default::default()
        };
        transactions.handle(0, (), 5, init.into(), |_, _| true);
    }
    while let Some(output) = transactions.poll() {
        if let Output::Store { mark, .. } = output {
            transactions.stored(mark);
        }
    }

    for line in lines {
        let transactional_id_pattern = Some(serde_json::from_str::<String>(&line).unwrap().into());
        let list = ListTransactionsRequest { transactional_id_pattern, ..Default::default() };
        transactions.handle(0, (), 2, list.into(), |_, _| true);

        let Some(Output::Answer { response, .. }) = transactions.poll() else {
            panic!("no answer")
        };
        let listed: ListTransactionsResponse = response.try_into().unwrap();
        let names =
            Vec::from_iter(listed.transaction_states.iter().map(|one| &*one.transactional_id));
        println!("{}", json!((!listed.error_code.is_error()).then_some(names)));
    }
}
