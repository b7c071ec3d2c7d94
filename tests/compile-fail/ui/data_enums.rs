//! Enums with data.
#![allow(nonstandard_style, unused)]

mod variant_without_a_tag {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(tagged = 0)]
        Memory,
        Local(i32),
    }
}

mod two_variants_with_one_tag {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(tagged = 0)]
        Memory,
        #[kafka(tagged = 0)]
        Local(i32),
    }
}

mod unit_variant_without_default {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        Nowhere,
        #[kafka(tagged = 0)]
        Local(i32),
    }
}

mod no_variant_that_can_be_the_default {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(tagged = 0)]
        Local(i32),
    }
}

mod invalid_default_variants {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum WithFields {
        #[kafka(default)]
        Local(i32),
    }

    #[derive(kafka_wire::KafkaMessage)]
    pub enum WithTag {
        #[kafka(default, tagged = 0)]
        Nowhere,
    }

    #[derive(kafka_wire::KafkaMessage)]
    pub enum Twice {
        #[kafka(default)]
        Nowhere,
        #[kafka(default)]
        Anywhere,
    }

    #[derive(kafka_wire::KafkaMessage)]
    pub enum AsInStd {
        #[default]
        Nowhere,
        #[kafka(tagged = 0)]
        Memory,
    }
}

mod several_unnamed_fields {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(tagged = 0)]
        Remote(String, u16),
    }
}

mod fallback_that_cannot_keep_the_variant {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(fallback)]
        Other(i32),
    }
}

mod field_mistakes_in_a_variant {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(tagged = 0, ignorable)]
        Local(u64),
        #[kafka(tagged = 1)]
        Inside { outer: Box<Place> },
    }
}

mod discriminants {
    #[derive(kafka_wire::KafkaMessage)]
    #[repr(i8)]
    pub enum Level {
        #[kafka(default)]
        Uncommitted = 0,
        #[kafka(tagged = 0)]
        Committed = 1,
    }
}

mod numbered_variants_with_data {
    #[derive(kafka_wire::KafkaMessage)]
    #[repr(i8)]
    pub enum Event {
        Unset = 0,
        Started(String) = 1,
        Finished { code: i32 } = 2,
    }
}

mod tag_as_in_prost {
    #[derive(kafka_wire::KafkaMessage)]
    pub enum Event {
        #[kafka(tag = 0)]
        Started(i32),
    }
}

mod enum_as_a_record {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub enum Event {
        #[kafka(tagged = 0)]
        Started(i32),
    }
}

fn main() {}
