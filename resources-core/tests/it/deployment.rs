//! Tests that the broker's deployment files agree with the documentation.

const DOCUMENT: &str = include_str!("../../../docs/internals/brokers.md");

#[test]
fn the_image_of_the_broker_has_the_documented_version_with_its_patch_number() {
    let dockerfile = include_str!("../../../Dockerfile");
    let image = dockerfile.lines().find_map(|line| line.strip_prefix("FROM rabbitmq:"));
    let (tag, _) = image.unwrap().split_once(' ').unwrap();
    // Dependabot proposes patches only for a tag that has all three numbers.
    assert_eq!(tag.split('.').count(), 3, "{tag}");
    let (version, _) = tag.rsplit_once('.').unwrap();
    let sentence = format!("The broker's image has RabbitMQ {version},");
    assert!(DOCUMENT.contains(&sentence), "docs/internals/brokers.md lacks: {sentence}");
}

#[test]
fn the_documented_limit_on_free_disk_space_is_the_one_of_the_packages() {
    let settings = include_str!("../../../deploy/broker/15-resources-disk.conf");
    let limit = settings.lines().find(|line| line.starts_with("disk_free_limit.")).unwrap();
    assert!(DOCUMENT.contains(limit), "docs/internals/brokers.md lacks: {limit}");
}

#[test]
fn rabbitmq_is_set_up_with_the_documented_limit_on_messages() {
    let limit = format!("max_message_size = {}", resources_model::contract::MAX_MESSAGE_BYTES);
    assert!(include_str!("../../../deploy/broker/15-resources-size.conf").contains(&limit));
    assert!(DOCUMENT.contains(&limit), "docs/internals/brokers.md lacks: {limit}");
}
