//! Command-line arguments.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::{Parser, ValueEnum};
use examples_support::nearest::unknown;
use kafka_wire::explain::{Catalogue, Form};
use kafka_wire::{ApiKey, ApiVersion, MessageKind, MessageSchema};

use crate::schemas::{HINT, SchemaDirs, unknown_message};

/// Decodes Kafka protocol bytes, and shows the message type and every field with its offset.
///
/// INPUT is bytes written as text, or a file name; the default is standard input. A file can
/// contain text, raw bytes, or a packet capture (pcap or pcapng, optionally gzipped). Text can be
/// hex, a dump (xxd, hexdump, od, Wireshark, tcpdump -x, Netty, Format-Hex), a list of numbers, an
/// escaped string or base64. For a capture, TCP streams are reassembled and responses are matched
/// to requests.
///
/// By default, the input is decoded as a request frame.
#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES, verbatim_doc_comment)]
pub struct Args {
    /// Bytes as text, or a file; `-` is standard input
    #[arg(value_name = "INPUT")]
    pub(crate) input: Vec<String>,

    /// Message name (FetchResponse), API name (Fetch) or API key (1)
    #[arg(long, short, value_name = "NAME", help_heading = "Input format")]
    message: Option<String>,
    /// Message version; not needed for a request frame
    #[arg(
        long = "version",
        short = 'v',
        value_name = "N",
        allow_negative_numbers = true,
        help_heading = "Input format"
    )]
    version: Option<ApiVersion>,
    /// Decode the input as a response
    #[arg(long, short, help_heading = "Input format")]
    pub(crate) response: bool,
    /// Message framing; defaults to frame for requests and responses, otherwise body
    #[arg(long, short, value_name = "FORM", help_heading = "Input format")]
    form: Option<FormName>,
    /// List the messages and versions that match the whole input, most likely first
    #[arg(
        long,
        short,
        conflicts_with_all = ["version", "html"],
        help_heading = "Input format"
    )]
    pub(crate) guess: bool,
    /// Topic of the records; needed to decode records of Kafka's internal topics
    #[arg(long, value_name = "TOPIC", help_heading = "Input format")]
    pub(crate) log: Option<String>,
    #[command(flatten)]
    pub(crate) schemas: SchemaDirs,

    /// Show only these APIs, for example Produce,Fetch
    #[arg(long, value_name = "APIS", value_delimiter = ',', help_heading = "Captures")]
    pub(crate) only: Vec<String>,
    /// Show one line per frame
    #[arg(long, conflicts_with_all = ["json", "html", "guess"], help_heading = "Captures")]
    pub(crate) list: bool,

    /// Print one JSON object per line
    #[arg(long, conflicts_with = "html", help_heading = "Output")]
    pub(crate) json: bool,
    /// Write an HTML page
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    pub(crate) html: Option<PathBuf>,
    /// Allow --html to overwrite a file that this program did not generate
    #[arg(long, requires = "html", help_heading = "Output")]
    pub(crate) force: bool,
    /// Show tokens, keys, config passwords, unknown configs' values, and possibly secret bytes
    #[arg(long, help_heading = "Output")]
    pub(crate) show_secrets: bool,
    /// Show all bytes in hex instead of the first 1024
    #[arg(long, help_heading = "Output")]
    pub(crate) all_bytes: bool,
    /// Stop decompressing the records of a frame after this many bytes
    #[arg(long, value_name = "BYTES", default_value_t = 16 << 20, help_heading = "Output")]
    pub(crate) decompress: usize,
    /// Stop decoding a frame after about this many tree rows
    #[arg(long, value_name = "N", default_value_t = 1_000_000, help_heading = "Output")]
    pub(crate) rows: usize,
}

const EXAMPLES: &str = "\
Examples:
  kafka-wire explain 00000010 0012 0000 00000007 0006 636c69656e74
  xxd -p response.bin | kafka-wire explain --response --message Metadata --version 12
  kafka-wire explain --message FeatureLevelRecord 116d657461646174612e76657273696f6e001400
  kafka-wire explain capture.pcapng --only Fetch --json
  tcpdump -i lo -U -w - port 9092 | kafka-wire explain --list

Secrets are hidden in every output unless you pass --show-secrets.

Limits:
  A frame or batch is limited to 128 MiB. Text input is limited to 64 MiB, except for packet dumps.
  Captures, frames and batches are streamed. Batches are shown in chunks of about 256 KiB.
  A missing packet counts as lost after 32 MiB of later packets, or after one second on a pipe.
  The latest 10,000 connections and 50,000 in-flight requests are tracked.
  An HTML page is limited to 1,000 frames and 200,000 rows, and reports what it omits.

Exit status: 0 everything decodes; 1 some input is malformed or unrecognized; 2 usage error,
unreadable input or a failed write";

/// The command-line names of [`Form`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum FormName {
    /// A size, a header and the message
    Frame,
    /// A header and the message
    NoSize,
    /// The message alone
    Body,
    /// An int16 (the version, or a coordinator key's record type) and the message
    Prefixed,
    /// The value of a metadata log record
    MetadataRecord,
    /// Record batches, as in a log segment
    Batches,
}

/// The input format specified on the command line.
#[derive(Debug, Clone, Copy)]
pub(crate) enum InputFormat {
    /// A request frame. Its API and version are read from its header.
    Request,
    Message {
        schema: &'static MessageSchema,
        version: Option<ApiVersion>,
        form: Form,
    },
    Batches,
}

impl Args {
    /// Validates the options and returns the input format that they specify.
    pub(crate) fn stated(&self, catalogue: Catalogue) -> Result<InputFormat, String> {
        if self.form == Some(FormName::Batches) {
            return match (&self.message, self.version, self.response) {
                (None, None, false) => Ok(InputFormat::Batches),
                _ => {
                    Err("--form batches does not take a message type; remove --message, --version \
                     and --response"
                        .into())
                }
            };
        }
        let Some(name) = &self.message else {
            return match (self.response, self.version, self.form) {
                (true, ..) => Err(
                    "a response does not contain its API key; add --message NAME and --version N, or \
                     try --guess"
                        .into(),
                ),
                (_, Some(_), _) => {
                    Err("a request's version is read from its header; add --message NAME or \
                     remove --version".into())
                }
                (.., Some(_)) => Err("--form needs --message NAME".into()),
                _ => Ok(InputFormat::Request),
            };
        };
        let schema = message(catalogue, name, self.response)?;
        let is_framed = matches!(schema.kind, MessageKind::Request | MessageKind::Response);
        let form = match (self.form, is_framed) {
            (Some(form), _) => form.form(),
            (None, true) => Form::Frame,
            (None, false) => Form::Body,
        };
        let has_embedded_version = match form {
            Form::Frame | Form::WithoutSize if !is_framed => {
                let name = schema.name();
                return Err(format!("{name} has no header; remove --form, or use --form body"));
            }
            Form::Frame | Form::WithoutSize => schema.kind == MessageKind::Request,
            Form::Prefixed => schema.kind != MessageKind::CoordinatorKey,
            Form::MetadataRecord => true,
            _ => schema.versions.min() == schema.versions.max(),
        };
        match (self.version, has_embedded_version) {
            (Some(version), _) if !schema.versions.contains(version) => {
                let name = schema.name();
                let versions = schema.versions;
                Err(format!("{name} has no version {version}; it has {versions}"))
            }
            (None, false) => Err(format!(
                "the input does not contain its version; add --version N, one of {}",
                schema.versions
            )),
            (version, _) => Ok(InputFormat::Message { schema, version, form }),
        }
    }

    /// Returns the API keys that `--only` selects, or an error for an unknown API name.
    pub(crate) fn apis(&self, catalogue: Catalogue) -> Result<Vec<ApiKey>, String> {
        self.only.iter().map(|name| api(catalogue, name.trim())).collect()
    }
}

impl FormName {
    fn form(self) -> Form {
        match self {
            Self::Frame => Form::Frame,
            Self::NoSize => Form::WithoutSize,
            Self::Prefixed => Form::Prefixed,
            Self::MetadataRecord => Form::MetadataRecord,
            Self::Body | Self::Batches => Form::Body,
        }
    }
}

/// The name of a form on the command line.
pub(crate) fn form_name(form: Form) -> &'static str {
    match form {
        Form::Frame => "frame",
        Form::WithoutSize => "no-size",
        Form::Prefixed => "prefixed",
        Form::MetadataRecord => "metadata-record",
        _ => "body",
    }
}

/// Finds a message schema by message name, API name or API key. If `name` identifies an API,
/// `response` selects its response instead of its request.
fn message(
    catalogue: Catalogue,
    name: &str,
    response: bool,
) -> Result<&'static MessageSchema, String> {
    if let Some(schema) = catalogue.named(name) {
        return match (response, schema.kind) {
            (true, MessageKind::Request) => Err(format!(
                "{name} is a request; remove --response, or use --message {}",
                name.replace("Request", "Response")
            )),
            _ => Ok(schema),
        };
    }
    if let Ok(key) = api(catalogue, name) {
        let schema = if response { catalogue.response(key) } else { catalogue.request(key) };
        return schema.ok_or_else(|| format!("no message is known for API key {}; {HINT}", key.0));
    }
    Err(unknown_message(catalogue, name))
}

/// Finds an API by name or number.
fn api(catalogue: Catalogue, name: &str) -> Result<ApiKey, String> {
    let apis = catalogue.schemas().iter().filter_map(|schema| {
        let suffix = match schema.kind {
            MessageKind::Request => "Request",
            MessageKind::Response => "Response",
            _ => return None,
        };
        Some((ApiKey(schema.api_key?), schema.name().trim_end_matches(suffix)))
    });
    let apis: Vec<(ApiKey, &str)> = apis.collect();
    let found = apis
        .iter()
        .find(|(key, known)| key.0.to_string() == name || known.eq_ignore_ascii_case(name));
    let names: BTreeSet<&str> = apis.iter().map(|(_, name)| *name).collect();
    found
        .map(|(key, _)| *key)
        .ok_or_else(|| format!("{}; {HINT}", unknown("API", name, names.into_iter())))
}
