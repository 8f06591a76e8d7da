/* Linux maps a program's code in chunks of 64 KiB, so running one function makes its neighbours resident too.
   This script groups functions by purpose, so that the groups that a tracker never runs stay on disk.

   The patterns match mangled names, and the first match wins. A pattern that matches nothing is not an error, so
   renaming code can silently raise the memory. resources-tracker/tests/it/linker_script.rs guards the patterns
   that name the tracker's own code. */
SECTIONS {
  .text.optional : {
    /* Standard library helpers that always run. The compiler merges identical functions under any one of
       their names, so a helper could match a group below and make a chunk of that group resident. */
    *(.text.*raw_vec* .text.*drop_slow* .text.*RawTableInner* .text.*hash_one* .text.*make_hash*)
    *(.text.*3Vec*7reserve* .text.*3Vec*6resize* .text.*3Vec*5Clone5clone* .text.*from_elem* .text.*slice_contains*)
    *(.text.*drop_glueINtNtC*_5alloc3vec3Vec* .text.*drop_glue*3BoxD*5Error*)
    *(.text.*drop_glueNt*2io5error* .text.*3std2fs* .text.*4Path4join* .text.*bufreader*)
    *(.text.*5alloc3str* .text.*starts_with* .text.*call_once_force*)
    *(.text.*6String*9from_iter* .text.*4itoa* .text.*insert_tail* .text.*DisplayValue* .text.*MatchesError*)
    /* Other code that always runs, although a pattern below matches it. */
    *(.text.*scrape_interval* .text.*6scrape14status_outline* .text.*6scrape*StatusSource*)
    *(.text.*4sort*7Process* .text.*regex_lite*)
    /* Code that the compiler marks as cold, and backtraces. */
    *(.text.unlikely.*)
    *(.text.*gimli* .text.*addr2line* .text.*rustc_demangle* .text.*miniz_oxide* .text.*backtrace_rs* .text.*libunwind*)
    *(.text.*backtrace*_print_fmt* .text.*3fmt5Debug3fmt* .text.*fmt..Debug*)
    /* Error paths that name the invalid field of a message, and reword the parser's error. */
    *(.text.*serde_path_to_error* .text.*resources_model*serde_error*)
    /* Help, and errors on the command line. */
    *(.text.*clap_builder*output* .text.*clap_builder*5error* .text.*clap_builder..error* .text.*strsim*)
    /* Sorting long lists. */
    *(.text.*5slice4sort*)
    /* Exporters, traces and the listener for metrics. */
    *(.text.*ureq* .text.*resources_tracker*scrape* .text.*resources_tracker*exposition*)
    *(.text.*opentelemetry* .text.*telemetry*export* .text.*5prost*)
    *(.text.*hyper* .text.*httparse* .text.*telemetry*listen* .text.*metrics6render*)
    /* --collector sysinfo. The second line has the code that every tracker on Arm runs to get its CPU model. */
    *(.text.*sysinfo*process* .text.*sysinfo*disk* .text.*sysinfo*network* .text.*sysinfo*component*)
    *(.text.*sysinfo* .text.*collect*portable*)
    /* Decoding measures and lists, for the spool and for script files. */
    *(.text.*contract*Deserialize* .text.*contract*Visitor* .text.*contract*decode* .text.*textfile*content*)
    /* Each broker, and TLS. */
    *(.text.*lapin* .text.*amq_protocol* .text.*3bus4amqp* .text.*bus..amqp* .text.*3nom* .text.*flume*)
    *(.text.*async_nats* .text.*3bus4nats* .text.*bus..nats*)
    *(.text.*3bus5relay* .text.*bus..relay* .text.*rustls* .text.*webpki* .text.*4ring* .text.*$ring..*)
    *(.text.*x509_cert* .text.*_3der*)
    *libring-*:*(.text .text.*)
    /* Other parts of libraries. */
    *(.text.*multi_thread* .text.*4http* .text.*$http..* .text.*idna* .text.*icu_*)
    *(.text.*tracing_serde* .text.*format*json* .text.*prometheus*encoder*)
    *(.text.*BalancingContext* .text.*BlockingTask* .text.*7lexical*)
    *(.text.*serde_json*value* .text.*serde_json2de* .text.*serde_json..de* .text.*serde_json*read* .text.*serde_core*de*)
  }
} INSERT AFTER .text;
