"""Checks real databases in each of their states, beside the verdicts of their own clients."""

import os
import signal
import socket
from collections.abc import Callable, Mapping
from itertools import product
from urllib.parse import quote

from .databases import UNPRIVILEGED, Command, ServerTest, free_port, program

PASSWORD = "p@ss%w/rd#"
FULL = "out of connections"


class Postgres(ServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.must(*UNPRIVILEGED, program("initdb"), "--no-sync", "--username=admin", "--locale=C", "data")
        rules = "local all all trust\nhost all plain all password\nhost all all all md5\n"
        (self.directory / "data/pg_hba.conf").write_text(rules)
        self.stop = self.serve(
            "--ssl=on", f"--ssl_cert_file={self.certificate}", f"--ssl_key_file={self.key}"
        )
        self.until(lambda: self.pg_isready() == 0)
        self.psql = [program("psql"), f"host={self.directory} port={self.port} user=admin dbname=postgres"]
        users = [f"CREATE USER {user} PASSWORD '{PASSWORD}'" for user in ("scram", "plain", "md5")]
        self.must(*self.psql, "-c", ";".join([*users[:2], "SET password_encryption = md5", users[2]]))
        self.bare = f"postgres://localhost:{self.port}"
        self.login = f"postgres://scram:{PASSWORD}@localhost:{self.port}"

    def serve(self, *flags: str) -> Callable[[], None]:
        server = [program("postgres"), "-Ddata", "-F", "-N5", f"-p{self.port}", f"-k{self.directory}"]
        return self.start(*UNPRIVILEGED, *server, *flags, stop_with=signal.SIGINT)

    def pg_isready(self, port: int = 0) -> int:
        return self.call(
            program("pg_isready"), "-hlocalhost", f"-p{port or self.port}", "-dpostgres"
        ).returncode

    def hold_connections(self, psql: Command, count: int) -> list[Callable[[], None]]:
        stops = [self.start(*psql, "-c", r"\warn holding", "-f-") for _ in range(count)]
        self.until(lambda: self.log().count("holding") == count)
        return stops

    def test_logins_and_tls(self) -> None:
        before = self.log()
        self.assertAlmostEqual(self.expect(self.bare, "ok")["certificate_days"], 30, delta=1)
        for user in ("scram", "md5", "plain"):
            self.expect(self.login.replace("scram", user) + "?sslmode=disable", "ok")
        self.expect(self.login, "ok", keys=self.trusted)
        self.expect(self.login + "?sslmode=verify-full", "failed", "self-signed")
        self.assertEqual(self.log(), before)
        self.expect(self.login.replace(PASSWORD, "wrong"), "unknown", "password is wrong")
        self.expect(self.login + "/missing", "unknown", "does not exist")

    def test_each_tls_mode_agrees_with_psql(self) -> None:
        rules = "hostnossl all md5 all md5\nhost all md5 all reject\nhost all plain all password\n"
        (self.directory / "data/pg_hba.conf").write_text(rules + "host all all all md5\n")
        modes = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]
        queries = [f"sslmode={mode}" for mode in modes] + ["sslmode=disable&ssl=true"]
        queries += [f"sslmode={mode}&channel_binding=require" for mode in ("disable", "require")]
        for flags in (["--ssl=on", f"--ssl_cert_file={self.certificate}", f"--ssl_key_file={self.key}"], []):
            self.stop()
            self.stop = self.serve(*flags)
            self.until(lambda: self.pg_isready() == 0)
            for user, host, query in product(["scram", "md5", "plain"], ["localhost", "127.0.0.1"], queries):
                url = f"postgres://{user}:{quote(PASSWORD, safe='')}@{host}:{self.port}/postgres?{query}"
                verifies = "verify" in query
                psql = self.call(program("psql"), url + f"&sslrootcert={self.certificate}" * verifies, "-c;")
                result = self.results(f'psql "{url}"', self.trusted * verifies)[0]
                self.assertEqual(result["state"] == "ok", psql.returncode == 0, (url, result, psql.stderr))

    def test_a_standby_is_down_if_the_url_asks_for_a_primary(self) -> None:
        url = self.login + "?target_session_attrs=read-write"
        self.expect(url, "ok")
        self.stop()
        (self.directory / "data/standby.signal").touch(0o666)
        self.serve()
        self.until(lambda: self.pg_isready() == 0)
        self.expect(self.login, "ok")
        self.expect(url, "failed", "standby")

    def test_full_stopped_and_recovering(self) -> None:
        self.hold_connections(self.psql, 5)
        self.assertEqual(self.pg_isready(), 0, "pg_isready does not notice a full server")
        for url in (self.bare, self.login):
            self.expect(url, "failed", FULL)
        self.stop()
        self.assertEqual(self.pg_isready(), 2)
        self.expect(self.bare, "failed", "refused")
        (self.directory / "data/standby.signal").touch(0o666)
        self.serve("--hot_standby=off")
        self.until(lambda: self.pg_isready() == 1)
        for url in (self.bare, self.login):
            self.expect(url, "failed", "recovering")
        self.expect(self.bare + "?sslmode=require", "failed", "does not offer TLS")

    def test_pgbouncer(self) -> None:
        port = free_port()
        (self.directory / "users").write_text(f'"scram" "{PASSWORD}"\n')
        (self.directory / "pool.ini").write_text(
            f"[databases]\nshop = host=127.0.0.1 port={self.port} dbname=postgres\n[pgbouncer]\n"
            f"listen_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nmax_client_conn = 2\n"
            "auth_type = scram-sha-256\nauth_file = users\nstats_users = scram\nquery_wait_timeout = 5\n"
            "client_tls_sslmode = allow\nclient_tls_cert_file = server.crt\nclient_tls_key_file = server.key"
        )
        self.start(*UNPRIVILEGED, program("pgbouncer"), "pool.ini")
        self.until(lambda: self.pg_isready(port) == 0)
        bare, login = f"postgres://localhost:{port}", f"postgres://scram:{PASSWORD}@localhost:{port}/shop"
        self.expect(bare, "ok")
        self.expect(login, "ok", keys=self.trusted)
        self.expect(login.replace(PASSWORD, "wrong"), "unknown", "password is wrong")
        self.expect(login.replace("/shop", "/pgbouncer"), "ok")
        address = f"host=127.0.0.1 port={port} user=scram password={PASSWORD} dbname=shop"
        stops = self.hold_connections([program("psql"), address], 2)
        self.expect(login, "failed", FULL)
        for stop in stops:
            stop()
        self.stop()
        self.assertEqual(self.pg_isready(port), 0, "pg_isready does not see behind the pooler")
        self.expect(login, "failed", "pooler")


class MariaDb(ServerTest):
    server, client, admin = map(program, ["mariadbd", "mariadb", "mariadb-admin"])
    other_method = (
        "INSTALL SONAME 'auth_ed25519'; CREATE USER other IDENTIFIED VIA ed25519 USING PASSWORD('a')"
    )
    limit_errors = "SET GLOBAL max_password_errors = 5"
    tls_flags: Mapping[str, str] = {
        "DISABLED": "--skip-ssl",
        "PREFERRED": "--ssl",
        "VERIFY_CA": "--ssl-ca=server.crt",
        "VERIFY_IDENTITY": "--ssl-ca=server.crt --ssl-verify-server-cert",
    }

    def install(self) -> list[str]:
        """Creates the data directory, and returns the server's own flags."""
        # A server that starts deletes the temporary tables of any other in its directory.
        flags = ["--innodb-log-file-size=4M", f"--tmpdir={self.directory}"]
        installer = [program("mariadb-install-db"), "--no-defaults", f"--datadir={self.directory}/data"]
        self.must(
            *UNPRIVILEGED, *installer, "--auth-root-authentication-method=normal", "--skip-test-db", *flags
        )
        return flags

    def setUp(self) -> None:
        super().setUp()
        self.flags = self.install()
        self.local = ["--no-defaults", f"--socket={self.directory}/socket"]

    def serve(self, *flags: str, within: Command = ()) -> Callable[[], None]:
        files = [
            f"--datadir={self.directory}/data",
            f"--ssl-cert={self.certificate}",
            f"--ssl-key={self.key}",
        ]
        address = [f"--port={self.port}", f"--bind-address={'192.0.2.1' if within else '127.0.0.1'}"]
        stop = self.start(
            *within, *UNPRIVILEGED, self.server, *self.local, *files, *address, *self.flags, *flags
        )
        self.until(self.responds_to_ping)
        self.sql(f"CREATE USER IF NOT EXISTS monitor IDENTIFIED BY '{PASSWORD}', open")
        return stop

    def responds_to_ping(self) -> bool:
        return self.call(self.admin, *self.local, "-uroot", "ping").returncode == 0

    def sql(self, statement: str) -> str:
        return self.must(self.client, *self.local, "-uroot", "-Ne", statement)

    def counter(self, name: str) -> int:
        return int(self.sql(f"SHOW GLOBAL STATUS LIKE '{name}'").split()[1])

    def test_logins_tls_and_states(self) -> None:
        bare, login = (f"mysql://{user}localhost:{self.port}" for user in ("", f"monitor:{PASSWORD}@"))
        # The first login after a start finds MySQL's password cache empty.
        for mode in ("DISABLED", "REQUIRED"):
            stop = self.serve()
            for url in (login, login, bare, f"mysql://open:@localhost:{self.port}"):
                result = self.expect(f"{url}?ssl-mode={mode}", "ok")
                self.assertEqual("certificate_days" in result, mode == "REQUIRED")
            self.expect(login.replace(PASSWORD, "no") + f"?ssl-mode={mode}", "unknown", "password is wrong")
            stop()
        self.assertFalse(self.responds_to_ping())
        self.expect(bare, "failed", "refused")
        self.serve("--max-connections=10")
        self.expect(login, "ok", keys=self.trusted)
        self.expect(login + "/missing", "unknown", "does not exist")
        # One more connection is reserved for admins.
        for _ in range(11):
            client = socket.create_connection(("127.0.0.1", self.port))
            self.addCleanup(client.close)
            client.recv(1)
        for url in (bare, login):
            self.expect(url, "failed", FULL)
        self.assertIn("Too many connections", self.call(self.admin, *self.local, "ping").stderr)

    def test_each_tls_mode_agrees_with_its_client(self) -> None:
        self.serve()
        for host, (mode, flags) in product(["localhost", "127.0.0.1"], self.tls_flags.items()):
            login = ["--no-defaults", "--protocol=tcp", f"-h{host}", f"-P{self.port}", "-umonitor"]
            client = self.call(self.client, *login, f"-p{PASSWORD}", *flags.split(), "-eDO 1")
            url = f"mysql://monitor:{PASSWORD}@{host}:{self.port}?ssl-mode={mode}"
            result = self.results(url, self.trusted * ("VERIFY" in mode))[0]
            self.assertEqual(result["state"] == "ok", client.returncode == 0, (url, result, client.stderr))

    def test_checks_with_an_old_password_lock_nobody_out(self) -> None:
        self.serve()
        self.sql(self.limit_errors)
        url = f"mysql://monitor:{PASSWORD}@localhost:{self.port}"
        self.expect(url.replace(PASSWORD, "old"), "unknown", "password is wrong", count=200)
        self.expect(url, "ok")

    def test_no_check_leaves_a_connection_or_gets_its_host_blocked(self) -> None:
        server_side, remote = self.linked_namespaces()
        # A single unfinished handshake blocks the host.
        self.serve("--max-connect-errors=1", within=server_side)
        bare, login = (f"mysql://{user}192.0.2.1:{self.port}" for user in ("", f"monitor:{PASSWORD}@"))
        self.expect(bare, "ok", count=500, within=remote)
        self.expect(login + "?ssl-mode=VERIFY_IDENTITY", "failed", "certificate", within=remote)
        self.expect(login.replace(PASSWORD, "no"), "unknown", "cannot sign in", within=remote)
        self.sql(self.other_method)
        self.expect(login.replace("monitor", "other"), "unknown", "has neither", within=remote)
        self.expect(login, "ok", count=500, within=remote)
        self.until(lambda: self.counter("Threads_connected") == 1)
        self.assertEqual(self.counter("Aborted_clients"), 0)
        before = self.counter("Aborted_connects")
        self.expect(bare.replace("mysql", "tcp"), "ok", within=remote)
        self.until(lambda: self.counter("Aborted_connects") > before)
        self.expect(login, "unknown", "has blocked this host", within=remote)


class MySql(MariaDb):
    server, client, admin = (f"{os.getenv('RESOURCES_TEST_MYSQL')}/mysql{end}" for end in ("d", "", "admin"))
    other_method = "CREATE USER other IDENTIFIED WITH sha256_password BY 'a'"
    limit_errors = "ALTER USER monitor FAILED_LOGIN_ATTEMPTS 5 PASSWORD_LOCK_TIME 1"
    tls_flags: Mapping[str, str] = {
        "DISABLED": "--ssl-mode=DISABLED --get-server-public-key",
        "PREFERRED": "",
        "REQUIRED": "--ssl-mode=REQUIRED",
        "VERIFY_CA": "--ssl-mode=VERIFY_CA --ssl-ca=server.crt",
        "VERIFY_IDENTITY": "--ssl-mode=VERIFY_IDENTITY --ssl-ca=server.crt",
    }

    def install(self) -> list[str]:
        if "RESOURCES_TEST_MYSQL" not in os.environ:
            self.skip_because("Debian has no MySQL; set RESOURCES_TEST_MYSQL to the directory of mysqld")
        data = f"--datadir={self.directory}/data"
        self.must(*UNPRIVILEGED, self.server, "--no-defaults", "--initialize-insecure", data)
        return ["--loose-mysqlx=off"]


class Redis(ServerTest):
    def serve(self, *flags: str, reply: str) -> Callable[[], None]:
        stop = self.start(program("redis-server"), "--bind", "127.0.0.1", "--port", str(self.port), *flags)
        self.until(lambda: reply in self.cli("ping"))
        return stop

    def cli(self, *command: str) -> str:
        result = self.call("redis-cli", "-p", str(self.port), *command)
        return result.stdout + result.stderr

    def test_logins_and_tls(self) -> None:
        port = free_port()
        tls = f"--tls-port {port} --tls-cert-file server.crt --tls-key-file server.key --tls-auth-clients no"
        self.serve("--requirepass", PASSWORD, *f"{tls} --user monitor on >a +ping".split(), reply="NOAUTH")
        for login in ("", f":{PASSWORD}@", "monitor:a@"):
            self.expect(f"redis://{login}localhost:{self.port}/2", "ok")
            self.assertIn(
                "certificate_days", self.expect(f"rediss://{login}localhost:{port}", "ok", keys=self.trusted)
            )
        self.expect(f"rediss://localhost:{port}", "failed", "self-signed")
        self.expect(f"redis://:wrong@localhost:{self.port}", "unknown", "password is wrong")

    def test_full_stopped_and_loading(self) -> None:
        url, stop = f"redis://localhost:{self.port}", self.serve("--maxclients", "2", reply="PONG")
        self.cli("eval", "for key = 1, 100000 do redis.call('set', key, 1) end", "0")
        self.expect(url, "ok")
        for _ in range(2):
            self.start("redis-cli", "-p", str(self.port), "subscribe", "connected")
        self.until(lambda: self.log().count("connected") == 2)
        self.assertNotIn("PONG", self.cli("ping"))
        self.expect(url, "failed", FULL)
        stop()
        self.expect(url, "failed", "refused")
        self.serve(
            "--key-load-delay", "1000", "--loading-process-events-interval-bytes", "1024", reply="LOADING"
        )
        self.expect(url, "failed", "loading")
