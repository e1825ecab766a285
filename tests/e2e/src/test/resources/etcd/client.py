"""What programs do with python3-etcd3. Arguments: host, port, and with TLS and tokens the CA's file, a name, a secret."""
import queue
import sys
import time

import etcd3

HOST, PORT = sys.argv[1:3]
SECURE = dict(zip(('ca_cert', 'user', 'password'), sys.argv[3:]))


def connect():
    return etcd3.client(host=HOST, port=int(PORT), timeout=30, **SECURE)


def until(condition):
    while not condition():
        time.sleep(0.05)


def keys(etcd):
    for number in range(50):
        etcd.put('py/%02d' % number, str(number))
    value, meta = etcd.get('py/07')
    assert (value, meta.key, meta.version) == (b'7', b'py/07', 1), (value, meta.key, meta.version)
    assert [value for value, _ in etcd.get_prefix('py/')] == [b'%d' % number for number in range(50)]
    newest = [value for value, _ in etcd.get_prefix('py/', sort_order='descend', sort_target='mod')]
    assert newest[:2] == [b'49', b'48'], newest
    assert [meta.key for _, meta in etcd.get_range('py/10', 'py/12')] == [b'py/10', b'py/11']
    assert etcd.get('nothing') == (None, None)
    assert etcd.delete('py/07') and not etcd.delete('py/07')
    assert etcd.delete_prefix('py/').deleted == 49


def transactions(etcd):
    assert etcd.put_if_not_exists('owner', 'ann') and not etcd.put_if_not_exists('owner', 'ben')
    assert etcd.replace('owner', 'ann', 'cas') and not etcd.replace('owner', 'ann', 'dan')
    done, answers = etcd.transaction(
        compare=[etcd.transactions.version('owner') > 1, etcd.transactions.value('owner') == 'cas'],
        success=[etcd.transactions.get('owner'), etcd.transactions.put('owner', 'eve')],
        failure=[etcd.transactions.delete('owner')])
    assert done and answers[0][0][0] == b'cas', answers
    assert etcd.get('owner')[0] == b'eve'


def watches(etcd):
    events = queue.Queue()
    watch = etcd.add_watch_prefix_callback('feed/', lambda answer: [events.put(event) for event in answer.events])
    etcd.put('feed/a', '1')
    etcd.put('elsewhere', '1')
    etcd.put('feed/b', '2')
    etcd.delete('feed/a')
    seen = [events.get(timeout=30) for _ in range(3)]
    assert [(type(event).__name__, event.key, event.value) for event in seen] == [
        ('PutEvent', b'feed/a', b'1'), ('PutEvent', b'feed/b', b'2'), ('DeleteEvent', b'feed/a', b'')], seen
    etcd.cancel_watch(watch)
    again, cancel = etcd.watch_prefix('feed/', start_revision=seen[0].mod_revision)
    assert [next(again).key for _ in range(3)] == [b'feed/a', b'feed/b', b'feed/a']
    cancel()


def leases(etcd):
    lease = etcd.lease(5)
    etcd.put('session', 'here', lease=lease)
    for _ in range(6):
        time.sleep(1)
        assert lease.refresh()[0].TTL == 5
    assert etcd.get('session')[0] == b'here'
    assert lease.keys == [b'session'] and lease.granted_ttl == 5
    until(lambda: etcd.get('session')[0] is None)
    lease = etcd.lease(600)
    etcd.put('session', 'there', lease=lease)
    lease.revoke()
    assert etcd.get('session')[0] is None


def locks(etcd):
    # Where somebody else has the lock, Debian's version of this client fails by itself.
    for _ in range(3):
        with etcd.lock('printer', ttl=30) as lock:
            assert lock.is_acquired() and lock.refresh()[0].TTL == 30
        assert not lock.is_acquired()


def cluster(etcd):
    members = list(etcd.members)
    status = etcd.status()
    assert status.leader.name in [member.name for member in members], status.leader
    assert all(member.client_urls[0].startswith('http') for member in members)
    assert not list(etcd.list_alarms())
    etcd.compact(etcd.get('owner')[1].mod_revision)


for task in (keys, transactions, watches, leases, locks, cluster):
    with connect() as client:
        task(client)
    print(task.__name__)
