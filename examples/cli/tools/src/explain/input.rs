//! Opens the input and detects whether it is a capture, text or raw bytes.

use std::fs::{self, File};
use std::io::{self, BufReader, Cursor, ErrorKind, Read};
use std::path::{Path, PathBuf};

use examples_support::program::about;
use examples_support::progress::ProgressBar;
use flate2::read::MultiGzDecoder;

use crate::explain::capture::{Packet, file};
use crate::explain::text::{self, Text};

/// Minimum number of bytes for format detection; the shortest request has 14.
const SNIFFED: usize = 12;

pub(crate) type Reader = Box<dyn Read + Send>;

/// Where the input comes from.
pub(crate) struct Source {
    /// The input file; `None` if the bytes were passed as arguments.
    pub(crate) path: Option<PathBuf>,
    /// The size of the input in bytes, if it is a regular file.
    pub(crate) size: Option<u64>,
    name: PathBuf,
    reader: Reader,
}

/// The input to explain.
pub(crate) enum Input {
    Bytes(Reader),
    Packets(Packets),
}

/// A stream of captured packets.
pub(crate) struct Packets {
    /// Whether the packets come from a pipe, which may be a live capture.
    pub(crate) is_live: bool,
    pub(crate) read: ReadPackets,
}

/// Passes each packet to its callback until the callback returns `false`.
pub(crate) type ReadPackets = Box<dyn FnOnce(&mut dyn FnMut(Packet) -> bool) -> Ending + Send>;

/// How reading ended. If the capture could not be read to its end, the string is the reason.
pub(crate) type Ending = io::Result<Option<String>>;

impl Source {
    /// Opens the input: a file, standard input, or text passed directly as arguments.
    pub(crate) fn open(arguments: &[String]) -> io::Result<Self> {
        let text = arguments.join(" ");
        let (path, name, reader): (_, _, Reader) = match arguments {
            _ if arguments.is_empty() || text == "-" => {
                (Some("/dev/stdin"), "standard input", Box::new(io::stdin()))
            }
            [name] if Path::new(name).exists() => {
                let file = File::open(name).map_err(about(Path::new(name)))?;
                (Some(name.as_str()), name.as_str(), Box::new(file))
            }
            [name] if is_file_name(name) && text::bytes(name).is_err() => {
                let problem = format!("{name}: there is no such file, and it is not hex");
                return Err(io::Error::other(problem));
            }
            _ => (None, "INPUT", Box::new(Cursor::new(text))),
        };
        let file = path.and_then(|path| fs::metadata(path).ok()).filter(fs::Metadata::is_file);
        let size = file.map(|file| file.len());
        Ok(Self { path: path.map(PathBuf::from), size, name: name.into(), reader })
    }

    /// Detects the input format. If the format was ambiguous, also returns a note that tells the
    /// user which interpretation was chosen.
    pub(crate) fn recognize(self, progress: &ProgressBar) -> io::Result<(Input, Option<String>)> {
        let Self { size, name, reader, .. } = self;
        let named = about(&name);
        let is_live = size.is_none();
        let (mut head, mut reader) =
            unzipped(Box::new(progress.wrap_read(reader))).map_err(&named)?;
        let mut note = None;
        if head.is_empty() {
            return Err(io::Error::other(format!("{} is empty", name.display())));
        }
        // A capture can start with a packet or a comment that is mostly text.
        if !file::is_capture(&head) && text::is_text(&head) {
            match text::read(reader).map_err(&named)? {
                Text::Packets(dump) => {
                    let name = name.clone();
                    let read: ReadPackets =
                        Box::new(move |emit| dump.read(emit).map(|()| None).map_err(about(&name)));
                    return Ok((Input::Packets(Packets { is_live, read }), None));
                }
                Text::Bytes(pasted) => {
                    note = pasted.note;
                    (head, reader) =
                        unzipped(Box::new(Cursor::new(pasted.bytes))).map_err(&named)?;
                }
            }
        }
        let input = match file::is_capture(&head) {
            true => {
                let read: ReadPackets = Box::new(|emit| Ok(file::read(reader, emit).err()));
                Input::Packets(Packets { is_live, read })
            }
            false => Input::Bytes(Box::new(BufReader::new(Named(reader, name.clone())))),
        };
        Ok((input, note))
    }
}

/// A reader whose errors name its file.
struct Named(Reader, PathBuf);

impl Read for Named {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).map_err(about(&self.1))
    }
}

/// Whether an argument looks like a file name, even though no such file exists.
fn is_file_name(argument: &str) -> bool {
    !argument.contains([' ', '\\', '\n', ','])
        && (argument.contains(['.', '/']) || argument.starts_with(char::is_alphabetic))
}

/// Decompresses the input if it is gzipped. Returns the first bytes of the result, and a reader
/// that still yields all of it.
fn unzipped(reader: Reader) -> io::Result<(Vec<u8>, Reader)> {
    let (head, reader) = peek(reader)?;
    match head.starts_with(&[0x1f, 0x8b, 8]) {
        true => peek(Box::new(MultiGzDecoder::new(reader))),
        false => Ok((head, reader)),
    }
}

/// Returns the first bytes of the input, and a reader that still yields the whole input. Blocks
/// only until there are enough bytes to detect the format.
fn peek(mut reader: Reader) -> io::Result<(Vec<u8>, Reader)> {
    let mut head = Vec::new();
    let mut buffer = [0; 4096];
    while head.len() < SNIFFED {
        match reader.read(&mut buffer) {
            // Drop the reader at EOF, because a terminal would block on the next read.
            Ok(0) => return Ok((head.clone(), Box::new(Cursor::new(head)))),
            Ok(count) => head.extend(buffer.iter().take(count)),
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok((head.clone(), Box::new(Cursor::new(head).chain(reader))))
}
