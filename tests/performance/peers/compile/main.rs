// The `main` of the programs `three` and `client`. It decodes a body from standard input and encodes it
// to standard output. The package defines `again` and imports `messages`.

macro_rules! main {
    ($($key:literal $request:ident $response:ident)*) => {
        fn main() -> Result<(), Box<dyn Error>> {
            use std::io::{Read, Write};

            let mut args = std::env::args().skip(1);
            let kind = args.next().ok_or("no kind")?;
            let key: i16 = args.next().ok_or("no key")?.parse()?;
            let version = args.next().ok_or("no version")?.parse()?;
            let again = match (kind.as_str(), key) {
                $(("request", $key) => again::<messages::$request>,)*
                $(("response", $key) => again::<messages::$response>,)*
                _ => return Err("no such API".into()),
            };
            let mut bytes = Vec::new();
            std::io::stdin().read_to_end(&mut bytes)?;
            std::io::stdout().write_all(&again(bytes.into(), version)?)?;
            Ok(())
        }
    };
}
