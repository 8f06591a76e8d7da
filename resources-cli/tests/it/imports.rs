//! Tests that sibling modules do not import each other in a cycle. A module's child files count as
//! part of it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use syn::visit::{self, Visit};
use syn::{ItemMod, ItemUse, UseTree};

/// The segments of a path, such as `["bus", "nats", "Nats"]`.
type Words = Vec<String>;

/// The paths that one file names, as they are written.
#[derive(Default)]
struct Paths {
    all: Vec<Words>,
    /// The paths of its `use` lines, by the name that each one introduces.
    imported: BTreeMap<String, Words>,
}

impl Paths {
    fn of(source: &str) -> Self {
        let mut paths = Self::default();
        paths.visit_file(&syn::parse_file(source).expect("a file that compiles"));
        paths
    }

    fn import(&mut self, mut words: Words, tree: &UseTree) {
        let (last, name) = match tree {
            UseTree::Path(path) => {
                words.push(path.ident.to_string());
                return self.import(words, &path.tree);
            }
            UseTree::Group(group) => {
                return group.items.iter().for_each(|item| self.import(words.clone(), item));
            }
            UseTree::Glob(_) => return self.all.push(words),
            UseTree::Name(name) => (&name.ident, &name.ident),
            UseTree::Rename(rename) => (&rename.ident, &rename.rename),
        };
        words.push(last.to_string());
        self.imported.insert(name.to_string(), words.clone());
        self.all.push(words);
    }
}

impl<'a> Visit<'a> for Paths {
    fn visit_item_use(&mut self, item: &'a ItemUse) {
        self.import(Vec::new(), &item.tree);
    }

    /// Skips inline modules, which are tests.
    fn visit_item_mod(&mut self, _: &'a ItemMod) {}

    fn visit_path(&mut self, path: &'a syn::Path) {
        self.all.push(path.segments.iter().map(|segment| segment.ident.to_string()).collect());
        visit::visit_path(self, path);
    }
}

/// The files of a crate by their modules, without tests and fuzz targets.
#[derive(Default)]
struct Crate(BTreeMap<Words, Paths>);

impl Crate {
    fn read(&mut self, dir: &Path, parent: &[String]) {
        for entry in fs::read_dir(dir).expect("a folder") {
            let path = entry.expect("an entry").path();
            let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
            let is_root = parent.is_empty() && ["lib", "main"].contains(&&*name);
            if name.ends_with("tests")
                || name == "fuzz"
                || (name == "main" && dir.join("lib.rs").exists())
            {
                continue;
            }
            let module = if is_root { Vec::new() } else { [parent, &[name]].concat() };
            if path.is_dir() {
                self.read(&path, &module);
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                self.0.insert(module, Paths::of(&fs::read_to_string(path).expect("a file")));
            }
        }
    }

    /// The module that defines the item to which the path `words` refers inside `module`.
    fn origin(&self, module: &[String], words: &[String]) -> Words {
        let Some((first, rest)) = words.split_first() else { return module.to_vec() };
        let child = [module, std::slice::from_ref(first)].concat();
        let imported = self.0.get(module).and_then(|paths| paths.imported.get(first));
        match &**first {
            "crate" => self.origin(&[], rest),
            "self" => self.origin(module, rest),
            "super" => self.origin(&module[..module.len().saturating_sub(1)], rest),
            _ if self.0.contains_key(&child) => self.origin(&child, rest),
            _ => match imported.filter(|imported| imported[0] != *first) {
                Some(imported) => self.origin(module, &[imported, rest].concat()),
                None => module.to_vec(),
            },
        }
    }

    /// The modules that import themselves through others.
    fn in_circles(&self) -> Vec<String> {
        let mut imports: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for (module, paths) in &self.0 {
            for origin in paths.all.iter().map(|words| self.origin(module, words)) {
                if let Some(at) = module.iter().zip(&origin).position(|(one, other)| one != other) {
                    let imported = imports.entry(module[..=at].join("/")).or_default();
                    imported.insert(origin[..=at].join("/"));
                }
            }
        }
        let reaches_itself = |start: &&String| {
            let (mut seen, mut open) = (BTreeSet::new(), vec![*start]);
            while let Some(module) = open.pop() {
                open.extend(imports.get(module).into_iter().flatten().filter(|m| seen.insert(*m)));
            }
            seen.contains(start)
        };
        imports.keys().filter(reaches_itself).cloned().collect()
    }
}

#[test]
fn no_crate_has_a_circle_of_imports() {
    let mut circles = BTreeMap::new();
    for sources in resources_service::test_support::source_directories() {
        let mut files = Crate::default();
        files.read(&sources, &[]);
        circles.insert(sources, files.in_circles());
    }
    circles.retain(|_, modules| !modules.is_empty());
    assert!(
        circles.is_empty(),
        "{circles:?} import each other; move what they share to a file of its own"
    );
}

#[test]
fn a_circle_is_found_through_a_child_and_a_re_export() {
    let files = [
        ("", "pub use a::A;"),
        ("a", "use crate::{b::B, c};"),
        ("b", ""),
        ("b/child", "fn f(_: super::super::A) {}"),
        ("c", ""),
    ];
    let words = |module: &str| module.split_terminator('/').map(str::to_owned).collect();
    let files = Crate(files.map(|(module, source)| (words(module), Paths::of(source))).into());
    assert_eq!(files.in_circles(), ["a", "b"]);
}
