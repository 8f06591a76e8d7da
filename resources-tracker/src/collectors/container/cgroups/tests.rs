use super::*;

fn found(paths: &[&str]) -> Vec<String> {
    let (_root, host) = Host::with_files(&[("/sys/fs/cgroup/cgroup.controllers", "cpu")]);
    let id = "5e".repeat(32);
    for path in paths {
        host.write(&format!("{ROOT}/{}/cgroup.procs", path.replace("ID", &id)), "");
    }
    let found = Version::detect(&host).unwrap().search(&host).unwrap();
    found.iter().map(|it| format!("{} {}", it.engine, it.id.replace(&id, "ID"))).collect()
}

#[test]
fn each_engine_is_found_by_the_name_of_its_cgroup() {
    for (path, expected) in [
        ("system.slice/docker-ID.scope", "Docker ID"),
        ("docker/ID", "Docker ID"),
        ("machine.slice/libpod-ID.scope/container", "Podman ID"),
        ("libpod_parent/libpod-ID", "Podman ID"),
        ("system.slice/quadlet.service/libpod-payload-ID", "Podman ID"),
        ("libpod_parent/ID/libpod-ID", "Podman ID"),
        (
            "user.slice/user-1000.slice/user@1000.service/user.slice/pod.slice/libpod-ID.scope",
            "Podman ID",
        ),
        (
            "kubepods.slice/kubepods-burstable.slice/pod1.slice/cri-containerd-ID.scope",
            "containerd ID",
        ),
        ("system.slice/containerd.service/kubepods-pod1.slice:cri-containerd:ID", "containerd ID"),
        ("kubepods/besteffort/pod1/ID", "containerd ID"),
        ("kubepods.slice/pod1.slice/crio-ID.scope/container", "CRI-O ID"),
        ("lxc.payload.mail/system.slice", "LXC mail"),
        ("lxc/101/ns/init.scope", "Proxmox ct-101"),
        ("qemu.slice/100.scope", "Proxmox vm-100"),
    ] {
        assert_eq!(found(&[path]), [expected], "{path}");
    }
}

#[test]
fn monitors_and_nested_containers_are_skipped() {
    let paths = [
        "machine.slice/libpod-conmon-ID.scope",
        "kubepods.slice/crio-conmon-ID.scope",
        "libpod_parent/conmon",
        "lxc.monitor.mail",
        "docker/buildkit",
        "system.slice/docker.service",
        "lxc/101/ns/system.slice/docker-ID.scope",
    ];
    assert_eq!(found(&paths), ["Proxmox ct-101"]);
}

#[test]
fn a_hybrid_system_is_read_as_version_1() {
    let (_root, host) = Host::with_files(&[
        ("/sys/fs/cgroup/unified/cgroup.controllers", ""),
        ("/sys/fs/cgroup/cpuacct/lxc/mail/cgroup.procs", ""),
        ("/sys/fs/cgroup/cpuacct/lxc/mail/a.slice/cgroup.procs", "9"),
        ("/sys/fs/cgroup/cpuacct/lxc/mail/init.scope/cgroup.procs", "0\n7"),
    ]);
    assert_eq!(Version::detect(&host), Some(Version::One));
    assert_eq!(Version::One.search(&host).unwrap()[0].id, "mail");
    assert_eq!(Version::One.process(&host, "/lxc/mail"), Some(7));
}
