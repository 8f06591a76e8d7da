//! Tests that the public items of the two libraries are exactly those in `public_api.txt`.
//!
//! The list has each item with its fields, variants and methods. A type that is not exported, but
//! that a public signature names, is listed under its internal path.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use syn::visit::{self, Visit};
use syn::{Attribute, Fields, ImplItem, Item, Meta, TraitItem, Type, UseTree, Visibility};

const LIBRARIES: [&str; 2] = ["resources_core", "resources_observer"];

/// A path that begins with a crate's name.
type Words = Vec<String>;

fn joined(path: &[String], name: &impl ToString) -> Words {
    [path, &[name.to_string()]].concat()
}

fn has_attribute(attributes: &[Attribute], name: &str, words: &[&str]) -> bool {
    attributes.iter().filter(|it| it.path().is_ident(name)).any(|it| match &it.meta {
        Meta::List(list) => words.iter().any(|word| list.tokens.to_string().contains(word)),
        _ => words.is_empty(),
    })
}

fn is_for_tests(attributes: &[Attribute]) -> bool {
    has_attribute(attributes, "cfg", &["test", "fuzzing"])
}

fn is_offered(visibility: &Visibility, attributes: &[Attribute]) -> bool {
    matches!(visibility, Visibility::Public(_))
        && !has_attribute(attributes, "doc", &["hidden"])
        && !is_for_tests(attributes)
}

/// A name in a module: an item that is defined there, or an import of the path `target`.
struct Name<'a> {
    name: String,
    is_offered: bool,
    target: Option<Words>,
    item: &'a Item,
}

fn imports(path: Words, tree: &UseTree) -> Vec<(String, Words)> {
    let target = |last| if last == "self" { path.clone() } else { joined(&path, last) };
    match tree {
        UseTree::Path(step) => imports(joined(&path, &step.ident), &step.tree),
        UseTree::Group(group) => {
            group.items.iter().flat_map(|it| imports(path.clone(), it)).collect()
        }
        UseTree::Name(it) => {
            let target = target(&it.ident);
            vec![(target[target.len() - 1].clone(), target)]
        }
        UseTree::Rename(it) => vec![(it.rename.to_string(), target(&it.ident))],
        UseTree::Glob(_) => vec![("*".to_owned(), path)],
    }
}

fn names(item: &Item) -> Vec<Name<'_>> {
    let (name, visibility, attributes) = match item {
        Item::Const(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Enum(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Fn(it) => (&it.sig.ident, &it.vis, &it.attrs),
        Item::Mod(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Static(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Struct(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Trait(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Type(it) => (&it.ident, &it.vis, &it.attrs),
        Item::Use(it) => {
            let is_offered = is_offered(&it.vis, &it.attrs);
            let name = |(name, target)| Name { name, is_offered, target: Some(target), item };
            return imports(Vec::new(), &it.tree).into_iter().map(name).collect();
        }
        _ => return Vec::new(),
    };
    let is_offered = is_offered(visibility, attributes);
    vec![Name { name: name.to_string(), is_offered, target: None, item }]
}

/// The items of each module of the workspace's libraries.
#[derive(Default)]
struct Modules(BTreeMap<Words, Vec<Item>>);

impl Modules {
    fn read(&mut self, module: Words, file: &Path, dir: &Path) {
        let text = fs::read_to_string(file).expect("a module's file");
        self.add(module, syn::parse_file(&text).expect("a file that compiles").items, dir);
    }

    fn add(&mut self, module: Words, mut items: Vec<Item>, dir: &Path) {
        for item in &mut items {
            // A macro that takes a struct declares it. Only the fields that it is given are seen.
            if let Item::Macro(call) = item
                && let Ok(declared) = call.mac.parse_body()
            {
                *item = Item::Struct(declared);
            }
            let Item::Mod(child) = item else { continue };
            let (path, dir) = (joined(&module, &child.ident), dir.join(child.ident.to_string()));
            match child.content.take() {
                _ if is_for_tests(&child.attrs) => {}
                Some((_, items)) => self.add(path, items, &dir),
                // A module with the attribute `path` is not followed.
                None if !dir.with_extension("rs").exists() => {}
                None => self.read(path, &dir.with_extension("rs"), &dir),
            }
        }
        self.0.insert(module, items);
    }

    fn names(&self, module: &[String]) -> impl Iterator<Item = Name<'_>> {
        self.0.get(module).into_iter().flatten().flat_map(names)
    }

    /// Where the item is defined that `path` names inside `module`; `None` outside the workspace.
    fn resolve(&self, module: &[String], path: &[String]) -> Option<Words> {
        let Some((first, rest)) = path.split_first() else { return Some(module.to_vec()) };
        let found = match &**first {
            "crate" => module[..1].to_vec(),
            "self" => module.to_vec(),
            "super" => module[..module.len() - 1].to_vec(),
            _ if self.0.contains_key(&path[..1]) => path[..1].to_vec(),
            _ => match self.names(module).find(|it| it.name == *first)?.target {
                Some(target) if target[0] == *first => return None,
                Some(target) => self.resolve(module, &target)?,
                None => joined(module, first),
            },
        };
        if self.0.contains_key(&found) { self.resolve(&found, rest) } else { Some(found) }
    }
}

/// Collects the paths in a signature.
#[derive(Default)]
struct Mentions(Vec<Words>);

impl Visit<'_> for Mentions {
    fn visit_path(&mut self, path: &syn::Path) {
        self.0.push(path.segments.iter().map(|segment| segment.ident.to_string()).collect());
        visit::visit_path(self, path);
    }

    fn visit_attribute(&mut self, _: &Attribute) {}
}

struct Listing<'a> {
    modules: &'a Modules,
    lines: BTreeSet<String>,
    /// The definitions whose members are listed already.
    seen: BTreeSet<Words>,
    mentioned: Vec<Words>,
}

impl Listing<'_> {
    /// Lists the item that is defined at `origin`, under the name `shown`.
    fn add(&mut self, shown: &str, origin: &[String]) {
        self.lines.insert(shown.to_owned());
        if !self.seen.insert(origin.to_vec()) {
            return;
        }
        let modules = self.modules;
        for name in modules.names(origin).filter(|name| name.is_offered) {
            assert_ne!(name.name, "*", "{shown} must name each item that it exports");
            let shown = format!("{shown}::{}", name.name);
            match modules.resolve(origin, &[name.name]) {
                Some(child) => self.add(&shown, &child),
                None => drop(self.lines.insert(shown)),
            }
        }
        let (name, module) = origin.split_last().expect("a path");
        for defined in modules.names(module).filter(|it| it.name == *name && it.target.is_none()) {
            self.add_members(shown, module, defined.item);
            if matches!(defined.item, Item::Struct(_) | Item::Enum(_)) {
                self.add_methods(shown, origin);
            }
        }
    }

    fn add_members(&mut self, shown: &str, module: &[String], item: &Item) {
        let mut mentions = Mentions::default();
        let mut add_fields = |owner: &str, attributes: &[Attribute], fields: &Fields| {
            if has_attribute(attributes, "non_exhaustive", &[]) {
                self.lines.insert(format!("{owner} is non-exhaustive"));
            }
            for (number, field) in fields.iter().enumerate() {
                if matches!(item, Item::Enum(_)) || is_offered(&field.vis, &field.attrs) {
                    let name = field.ident.as_ref().map_or(number.to_string(), ToString::to_string);
                    self.lines.insert(format!("{owner}.{name}"));
                    mentions.visit_type(&field.ty);
                }
            }
        };
        let mut members = Vec::new();
        match item {
            Item::Struct(it) => add_fields(shown, &it.attrs, &it.fields),
            Item::Enum(it) => {
                add_fields(shown, &it.attrs, &Fields::Unit);
                for variant in &it.variants {
                    add_fields(
                        &format!("{shown}::{}", variant.ident),
                        &variant.attrs,
                        &variant.fields,
                    );
                    members.push(&variant.ident);
                }
            }
            Item::Trait(it) => members.extend(it.items.iter().filter_map(|member| match member {
                TraitItem::Const(it) => Some(&it.ident),
                TraitItem::Type(it) => Some(&it.ident),
                TraitItem::Fn(it) if !has_attribute(&it.attrs, "doc", &["hidden"]) => {
                    mentions.visit_signature(&it.sig);
                    Some(&it.sig.ident)
                }
                _ => None,
            })),
            Item::Fn(it) => mentions.visit_signature(&it.sig),
            Item::Type(it) => mentions.visit_type(&it.ty),
            _ => {}
        }
        self.lines.extend(members.iter().map(|member| format!("{shown}::{member}")));
        self.mention(module, &mentions);
    }

    fn add_methods(&mut self, shown: &str, origin: &[String]) {
        let modules = self.modules;
        for (module, items) in modules.0.iter().filter(|(module, _)| module[0] == origin[0]) {
            for item in items {
                let Item::Impl(block) = item else { continue };
                let Type::Path(owner) = &*block.self_ty else { continue };
                let owner: Words =
                    owner.path.segments.iter().map(|it| it.ident.to_string()).collect();
                let is_its = owner.last() == origin.last()
                    && modules.resolve(module, &owner).is_some_and(|found| found == origin);
                if !is_its || is_for_tests(&block.attrs) {
                    continue;
                }
                let mut mentions = Mentions::default();
                let names = block.items.iter().filter_map(|member| match member {
                    ImplItem::Const(it) if is_offered(&it.vis, &it.attrs) => Some(&it.ident),
                    ImplItem::Fn(it) if is_offered(&it.vis, &it.attrs) => {
                        mentions.visit_signature(&it.sig);
                        Some(&it.sig.ident)
                    }
                    _ => None,
                });
                self.lines.extend(names.map(|name| format!("{shown}::{name}")));
                self.mention(module, &mentions);
            }
        }
    }

    fn mention(&mut self, module: &[String], mentions: &Mentions) {
        self.mentioned
            .extend(mentions.0.iter().filter_map(|path| self.modules.resolve(module, path)));
    }
}

fn public_items() -> BTreeSet<String> {
    let mut modules = Modules::default();
    for dir in resources_service::test_support::source_directories() {
        let name = dir.parent().and_then(Path::file_name).expect("a crate's directory");
        if dir.join("lib.rs").exists() {
            modules.read(vec![name.to_string_lossy().replace('-', "_")], &dir.join("lib.rs"), &dir);
        }
    }
    let (lines, seen, mentioned) = Default::default();
    let mut listing = Listing { modules: &modules, lines, seen, mentioned };
    for library in LIBRARIES {
        listing.add(library, &[library.to_owned()]);
    }
    while let Some(origin) = listing.mentioned.pop() {
        if !listing.seen.contains(&origin) && !modules.0.contains_key(&origin) {
            listing.add(&origin.join("::"), &origin);
        }
    }
    listing.lines
}

#[test]
fn the_libraries_offer_exactly_the_listed_items() {
    let listed: BTreeSet<String> =
        include_str!("public_api.txt").lines().map(str::to_owned).collect();
    let found = public_items();
    let lines = |items: Vec<&String>| {
        items.into_iter().flat_map(|it| [it.as_str(), "\n"]).collect::<String>()
    };
    let gone = lines(listed.difference(&found).collect());
    assert!(gone.is_empty(), "programs that use these released items would break:\n{gone}");
    let added = lines(found.difference(&listed).collect());
    assert!(
        added.is_empty(),
        "these items would be frozen at the next release; make them private or #[doc(hidden)], or \
         add them to public_api.txt on purpose:\n{added}"
    );
}
