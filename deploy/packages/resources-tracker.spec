# The package `resources-tracker` as RPM. scripts/packages.sh collects its files and sets the variables.
Name: resources-tracker
Version: %{getenv:PACKAGE_VERSION}
Release: 1
Summary: Tracker of Resources: publishes the state of this host
License: MIT OR Apache-2.0
Requires: systemd >= 247
Recommends: ca-certificates
Suggests: smartmontools

# The program stays as it was built, and the same files give the same package.
%global __os_install_post %{nil}
%global _build_id_links none
%global _buildhost localhost
%global _build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm
%global use_source_date_epoch_as_buildtime 1

%description
Samples CPU, memory, disks, networks and processes of this host and sends
them to the RabbitMQ of a host with the package resources.

%install
cp -a "$ROOT/etc" "$ROOT/usr" %{buildroot}
find %{buildroot} -exec touch --date="@$SOURCE_DATE_EPOCH" {} +

%files
%dir /etc/resources
/usr/bin/resources-checker
/usr/bin/resources-inspector
/usr/bin/resources-tracker
/usr/lib/resources
/usr/lib/systemd/system/resources-checker.service
/usr/lib/systemd/system/resources-inspector.service
/usr/lib/systemd/system/resources-tracker.service
/usr/lib/sysusers.d/resources-checker.conf
/usr/lib/sysusers.d/resources-tracker.conf
/usr/share/doc/resources-tracker

%post
# Starts the tracker if it has a broker, or restarts it after an upgrade. Then sets up the inspector.
# The checker runs only where an administrator enabled it.
unit=resources-tracker.service
url_file=/etc/resources/tracker-broker-url

# Without the variable, the dynamic user of a running older tracker would count as this user.
SYSTEMD_NSS_DYNAMIC_BYPASS=1 systemd-sysusers resources-tracker.conf
. /usr/lib/resources/checker.sh
prepare_checker
[ ! -f "/etc/systemd/system/$unit" ] ||
  echo "resources-tracker: /etc/systemd/system/$unit is used instead of the unit of this package;" \
    'unless you need it, delete it and install this package again'
[ ! -d /run/systemd/system ] || systemctl daemon-reload
if [ "$1" -gt 1 ]; then
  [ ! -d /run/systemd/system ] || systemctl try-restart "$unit" "$checker_unit"
elif [ -e "$url_file" ]; then
  systemctl enable "$unit"
  [ ! -d /run/systemd/system ] || systemctl restart "$unit"
else
  echo "resources-tracker: write the broker's URL into $url_file, then run: systemctl enable --now $unit"
fi
. /usr/lib/resources/inspector.sh
set_up_inspector /usr/bin/resources-inspector systemctl
exit 0

%preun
# Stops the tracker, the inspector and the checker, unless this is an upgrade.
[ "$1" = 0 ] || exit 0
systemctl disable --now resources-tracker.service
. /usr/lib/resources/inspector.sh
remove_inspector
. /usr/lib/resources/checker.sh
remove_checker
# The copy of the last good checks may have secrets.
rm -rf /var/lib/resources-checker
# Files of scripts stay.
rmdir /var/lib/resources-textfile 2>/dev/null
exit 0
