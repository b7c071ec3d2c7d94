//! Tests `Self` in attributes and field types.

use kafka_wire::{Adapter, DefaultValue, ErrorCode, KafkaMessage};

trait Keyed {
    type Key;
}

type KeyOf<Owner> = <Owner as Keyed>::Key;

/// Declares a message whose attributes and field types name it as `$own`.
macro_rules! commit {
    ($module:ident, $own:ident) => {
        mod $module {
            use super::*;

            #[derive(KafkaMessage)]
            #[kafka(data, versions = "0-1", flexible = "1+", setters)]
            pub(super) struct Commit {
                #[kafka(default = $own::NO_EPOCH)]
                epoch: i32,
                #[kafka(none = $own::NO_EPOCH)]
                leader: Option<i32>,
                #[kafka(versions = "1+", tagged = 0, default = $own::NO_EPOCH)]
                previous: i32,
                #[kafka(with = $own)]
                pub(super) letter: char,
                key: <$own as Keyed>::Key,
                keys: Vec<<$own as Keyed>::Key>,
                #[kafka(skip)]
                #[allow(dead_code, reason = "only its type matters")]
                parent: Option<Box<$own>>,
            }

            impl Commit {
                const NO_EPOCH: i32 = -1;
            }

            impl Keyed for Commit {
                type Key = i16;
            }

            impl Adapter<char> for Commit {
                type Wire = u32;

                fn to_wire(letter: &char) -> Result<u32, &'static str> {
                    Ok(u32::from(*letter))
                }
                fn from_wire(number: u32) -> Result<char, &'static str> {
                    char::from_u32(number).ok_or("not a character")
                }
                fn placeholder() -> char {
                    '?'
                }
            }
        }
    };
}

commit!(by_name, Commit);
commit!(by_self, Self);

#[test]
fn self_gives_the_same_schema_and_bytes_as_the_name() {
    assert_eq!(format!("{:?}", by_self::Commit::SCHEMA), format!("{:?}", by_name::Commit::SCHEMA));
    assert_eq!(by_self::Commit::SCHEMA.root.fields[0].default, DefaultValue::Int(-1));

    let commit = by_self::Commit::default().with_letter('A');
    let expected = b"\xff\xff\xff\xff\xff\xff\xff\xff\0\0\0A\0\0\x01\0";
    assert_eq!(commit.to_bytes(1).unwrap(), &expected[..]);
}

#[test]
fn self_includes_the_generic_arguments() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Entry<'a, T> {
        #[kafka(default = Self::NO_EPOCH)]
        epoch: i8,
        name: &'a str,
        previous: KeyOf<Self>,
        key: <Self as Keyed>::Key,
    }

    impl<T> Entry<'_, T> {
        const NO_EPOCH: i8 = -1;
    }

    impl<T> Keyed for Entry<'_, T> {
        type Key = T;
    }

    let entry = Entry { key: 7_i16, ..Entry::default() };
    assert_eq!(entry.to_bytes(0).unwrap(), &b"\xff\0\0\0\0\0\x07"[..]);
}

#[test]
fn a_tuple_struct_can_name_self() {
    #[derive(KafkaMessage)]
    struct Offset(<Self as Keyed>::Key);

    impl Keyed for Offset {
        type Key = i64;
    }

    assert_eq!(Offset::default().0, 0);
}

#[test]
fn a_generic_struct_can_skip_a_field_that_contains_self() {
    /// The derived `Default` requires `T: Default`.
    #[derive(Default)]
    struct Link<T>(Option<Box<T>>);

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Node<T> {
        value: T,
        #[kafka(skip)]
        next: Link<Self>,
    }

    let node = Node::<i8>::from_slice(&[7], 0).unwrap();
    assert!(node.value == 7 && node.next.0.is_none());
}

#[test]
fn a_struct_with_a_const_parameter_can_skip_a_field_that_contains_self() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", std_traits)]
    struct Node<const N: usize> {
        value: i8,
        #[kafka(skip)]
        children: Vec<Self>,
    }

    assert_eq!(Node::<3>::from_slice(&[7], 0).unwrap(), Node { value: 7, children: Vec::new() });
}

#[test]
fn a_generic_struct_can_be_its_own_adapter() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Entry<T> {
        #[kafka(with = Self, none = u16::MAX)]
        level: Option<u8>,
        #[rustfmt::skip]
        key: KeyOf<Self>,
        value: T,
    }

    impl<T> Keyed for Entry<T> {
        type Key = i8;
    }

    impl<T> Adapter<u8> for Entry<T> {
        type Wire = u16;

        fn to_wire(level: &u8) -> Result<u16, &'static str> {
            Ok(u16::from(*level))
        }
        fn from_wire(level: u16) -> Result<u8, &'static str> {
            u8::try_from(level).map_err(|_| "too large")
        }
        fn placeholder() -> u8 {
            0
        }
    }

    let entry = Entry { level: None, key: 1, value: 2_i8 };
    assert_eq!(entry.to_bytes(0).unwrap(), &b"\xff\xff\x01\x02"[..]);
}

#[test]
fn a_macro_receives_self_unchanged() {
    macro_rules! id {
        (Self) => {
            i16
        };
        ($other:ty) => {
            i64
        };
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Node {
        own: id!(Self),
        parent: id!(Node),
    }

    assert_eq!(Node { own: 1, parent: 2 }.to_bytes(0).unwrap(), &b"\0\x01\0\0\0\0\0\0\0\x02"[..]);
}

#[test]
fn a_named_default_can_have_a_type_with_the_second_lifetime() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Outcome<'t, 'm> {
        topic: &'t str,
        message: &'m str,
        #[kafka(default = ErrorCode::CORRUPT_MESSAGE)]
        by_self: <Self as Keyed>::Key,
        #[kafka(none = ErrorCode::OFFSET_OUT_OF_RANGE)]
        by_name: Option<<Outcome<'t, 'm> as Keyed>::Key>,
    }

    impl Keyed for Outcome<'_, '_> {
        type Key = ErrorCode;
    }

    assert_eq!(Outcome::default().to_bytes(0).unwrap(), &b"\0\0\0\0\0\x02\0\x01"[..]);
}

#[test]
fn a_const_parameter_can_have_the_name_of_a_type() {
    type N = i16;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Block<const N: usize> {
        key: <Self as Keyed>::Key,
    }

    impl<const M: usize> Keyed for Block<M> {
        type Key = N;
    }

    assert_eq!(Block::<4> { key: 7 }.to_bytes(0).unwrap(), &b"\0\x07"[..]);
}

#[test]
fn a_message_that_passes_self_to_an_alias_is_not_recursive() {
    #[derive(KafkaMessage)]
    struct Page<T> {
        item: T,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Index {
        first: KeyOf<Self>,
        others: Page<KeyOf<Self>>,
    }

    impl Keyed for Index {
        type Key = Vec<i8>;
    }

    let index = Index { first: vec![7], ..Index::default() };
    assert_eq!(index.to_bytes(0).unwrap(), &b"\x02\x07\x01\0\0"[..]);
}

#[test]
fn the_recursion_check_ignores_a_constant_of_a_blanket_trait() {
    trait Invariant {
        const HOLDS: i8 = 7;
    }
    impl<T> Invariant for T {}

    #[derive(KafkaMessage)]
    struct Leaf {
        key: i8,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Tree {
        leaf: Leaf,
    }

    assert_eq!(Tree { leaf: Leaf { key: Tree::HOLDS } }.to_bytes(0).unwrap(), &b"\x07"[..]);
}

#[test]
fn the_name_of_a_generic_struct_works_where_an_impl_requires_a_bound() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 1000, versions = "0", flexible = "none")]
    #[kafka(response = <GetRequest<T> as Keyed>::Key)]
    struct GetRequest<T: Keyed> {
        #[kafka(with = GetRequest<T>)]
        level: u8,
        value: T,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 1000, versions = "0", flexible = "none")]
    struct GetResponse;

    #[derive(Clone, Copy, KafkaMessage)]
    struct Shard(i8);

    impl Keyed for Shard {
        type Key = GetResponse;
    }

    impl<T: Keyed> Keyed for GetRequest<T> {
        type Key = T::Key;
    }

    impl<T: Keyed + Copy> Adapter<u8> for GetRequest<T> {
        type Wire = u16;

        fn to_wire(level: &u8) -> Result<u16, &'static str> {
            Ok(u16::from(*level))
        }
        fn from_wire(level: u16) -> Result<u8, &'static str> {
            u8::try_from(level).map_err(|_| "too large")
        }
        fn placeholder() -> u8 {
            0
        }
    }

    let _: <GetRequest<Shard> as kafka_wire::Request>::Response = GetResponse;
    assert_eq!(GetRequest { level: 1, value: Shard(2) }.to_bytes(0).unwrap(), &b"\0\x01\x02"[..]);
}
