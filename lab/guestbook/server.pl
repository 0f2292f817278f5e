# The lab's app with a database. It is in Perl because PostgreSQL's image has that and psql, so it
# needs no image of its own.
use strict;
use warnings;
use IO::Socket::INET;
use IPC::Open2;

# psql quotes the text for SQL, and the result for HTML.
sub sql {
  my ($statement, $text) = @_;
  my $pid = open2(my $out, my $in, qw(psql -qtH -v ON_ERROR_STOP=1 -v), 'text=' . ($text // ''));
  print $in $statement;
  close $in;
  my $html = join '', <$out>;
  waitpid $pid, 0;
  die "PostgreSQL does not answer\n" if $?;
  return $html;
}

sub count_visit {
  my ($user, $password, $address, $number) = $ENV{VALKEY_URL} =~ m{//(\w+):(\w+)@(.+)/(\d+)};
  my $valkey = IO::Socket::INET->new($address) or die "Valkey does not answer\n";
  print $valkey "AUTH $user $password\r\nSELECT $number\r\nINCR visits\r\nQUIT\r\n";
  return join('', <$valkey>) =~ /^:(\d+)/m ? $1 : die "Valkey refuses\n";
}

sub page {
  my ($form) = @_;
  if (my ($text) = $form =~ /^text=([^&]+)/) {
    sql(q{INSERT INTO entries (text) VALUES (:'text')}, $text =~ tr/+/ /r =~ s/%(\w\w)/chr hex $1/ger);
  }
  return '<!doctype html><title>Guestbook</title><h1>Guestbook</h1>'
    . '<form method="post"><input name="text" aria-label="Entry"> <button>Sign</button></form>'
    . sql('SELECT text FROM entries ORDER BY id')
    . '<p>Entries are in PostgreSQL. Valkey counts visit ' . count_visit() . ".\n";
}

$SIG{TERM} = sub { exit };
# A new pod reaches both once their nodes have applied the network policies.
sleep 1 until eval { sql('CREATE TABLE IF NOT EXISTS entries (id serial, text text)'); count_visit() };
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 16, ReuseAddr => 1) or die "$!\n";
$SIG{CHLD} = 'IGNORE';
while (1) {
  my $client = $server->accept or next;
  next if fork // 1;
  $SIG{CHLD} = 'DEFAULT';
  alarm 30;
  my $head = do { local $/ = "\r\n\r\n"; <$client> } // exit;
  read $client, my $form, $head =~ /^content-length: (\d{1,5})\r/mi ? $1 : 0;
  my $page = eval { page($form) };
  print $client 'HTTP/1.0 ', $page ? '200 OK' : '503 Service Unavailable',
    "\r\nContent-Type: text/html; charset=utf-8\r\n\r\n", $page // $@;
  exit;
}
