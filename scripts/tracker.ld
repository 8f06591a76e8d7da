/* Linux maps a program's code in pieces of 64 KiB, so a function that runs makes its neighbours resident.
   This script gathers the code that many trackers never run, by what it is for. The patterns match mangled
   names; one that matches nothing does no harm. */
SECTIONS {
  .text.optional : {
    /* What the compiler expects not to run, and backtraces. */
    *(.text.unlikely.*)
    *(.text.*gimli* .text.*addr2line* .text.*rustc_demangle* .text.*miniz_oxide* .text.*backtrace_rs*)
    /* Naming the wrong field of a message. */
    *(.text.*serde_path_to_error*)
    /* Help, and mistakes on the command line. */
    *(.text.*clap_builder*output* .text.*clap_builder*5error* .text.*clap_builder..error* .text.*strsim*)
    /* Exporters, traces and the listener for metrics. */
    *(.text.*ureq* .text.*resources_tracker*scrape* .text.*resources_tracker*exposition*)
    *(.text.*opentelemetry* .text.*telemetry*export* .text.*5prost*)
    *(.text.*hyper* .text.*httparse* .text.*telemetry*listen*)
    /* Reading measures and lists: the spool, and files of scripts. */
    *(.text.*contract*Deserialize* .text.*contract*Visitor* .text.*contract*decode* .text.*textfile*content*)
    /* Each broker, and TLS. */
    *(.text.*lapin* .text.*amq_protocol* .text.*3bus4amqp* .text.*bus..amqp* .text.*3nom* .text.*flume*)
    *(.text.*async_nats* .text.*3bus4nats* .text.*bus..nats*)
    *(.text.*3bus5relay* .text.*bus..relay* .text.*rustls* .text.*webpki* .text.*4ring* .text.*$ring..*)
    /* --collector sysinfo. The second line has what every tracker on Arm runs, for the model of its CPU. */
    *(.text.*sysinfo*process* .text.*sysinfo*disk* .text.*sysinfo*network* .text.*sysinfo*component*)
    *(.text.*sysinfo* .text.*collect*portable*)
    /* Other parts of libraries. */
    *(.text.*multi_thread* .text.*4http* .text.*$http..* .text.*idna* .text.*icu_* .text.*regex_lite*)
    *(.text.*tracing_serde* .text.*format*json* .text.*prometheus*encoder*)
    *(.text.*serde_json*value* .text.*serde_json2de* .text.*serde_json..de* .text.*serde_json*read* .text.*serde_core*de*)
  }
} INSERT AFTER .text;
