<?php
// Symfony Messenger: each job fails once and is tried again, and each second one has a delay. ledger.py describes the arguments.
// As with messenger:consume, a worker ends with its connection.

use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\{AmqpTransport, Connection};
use Symfony\Component\Messenger\EventListener\SendFailedMessageForRetryListener;
use Symfony\Component\Messenger\Middleware\{MiddlewareInterface, StackInterface};
use Symfony\Component\Messenger\Retry\MultiplierRetryStrategy;
use Symfony\Component\Messenger\Stamp\{DelayStamp, RedeliveryStamp};
use Symfony\Component\Messenger\{Envelope, MessageBus, Worker};

require 'Symfony/Component/EventDispatcher/autoload.php';
require 'Symfony/Component/Messenger/autoload.php';
require_once 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';

final class Job
{
    public function __construct(public int $number) {}
}

final class Handler implements MiddlewareInterface
{
    public function handle(Envelope $envelope, StackInterface $stack): Envelope
    {
        if (RedeliveryStamp::getRetryCountFromEnvelope($envelope) === 0) throw new RuntimeException('not yet');
        note('done', $envelope->getMessage()->number);
        return $envelope;
    }
}

/** A container with the same service under each name. */
final class Only implements Psr\Container\ContainerInterface
{
    public function __construct(private object $service) {}
    public function get(string $id): object { return $this->service; }
    public function has(string $id): bool { return true; }
}

function note(string $file, int $job): void
{
    file_put_contents($file, "$job\n", FILE_APPEND);
}

$env = getenv();
$dsn = "amqp://$env[LOGIN]:$env[PASSWORD]@$env[HOST]:$env[PORT]/$env[VHOST]/$env[QUEUE]";
$transport = new AmqpTransport(Connection::fromDsn($dsn, ['confirm_timeout' => 30]));

if ($argv[1] === 'work') {
    $events = new EventDispatcher();
    $events->addSubscriber(new SendFailedMessageForRetryListener(new Only($transport), new Only(new MultiplierRetryStrategy())));
    $transport->setup();
    echo "\nready\n";
    (new Worker(['async' => $transport], new MessageBus([new Handler()]), $events))->run();
} else {
    $first = count(file('sent'));
    for ($job = $first; $job < $first + $argv[2]; $job++) {
        $transport->send(new Envelope(new Job($job), $job % 2 ? [new DelayStamp($env['DELAY'] * 1000)] : []));
        note('sent', $job);
        usleep((int) ($argv[3] * 1e6));
    }
}
