#!/usr/bin/perl
# A stand-in for Docker or Podman with one running container, `web`. It listens on the path in its
# argument, or on the socket that systemd passes.
use strict;
use warnings;
use IO::Socket::UNIX;

my $id = 'a' x 64;
my $listener = @ARGV ? IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 8)
                     : IO::Socket::UNIX->new_from_fd(3, 'r');
$listener or die "cannot listen: $!";
$SIG{CHLD} = 'IGNORE';

while (1) {
    my $client = $listener->accept or next;
    next if fork;
    local $/ = "\r\n\r\n";
    while (my $request = <$client>) {
        if ($request =~ m{^GET /events}) {
            print $client "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
            next;
        }
        my $body = $request =~ m{^GET /containers/json} ? qq([{"Id":"$id"}])
            : '{"Name":"/web","State":{"Status":"running","StartedAt":"2020-01-01T00:00:00Z"}}';
        print $client "HTTP/1.1 200 OK\r\nContent-Length: ", length $body, "\r\n\r\n$body";
    }
    exit;
}
