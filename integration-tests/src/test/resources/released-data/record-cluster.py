#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Records 8ceb6ca-cluster.zip: record-cluster.py LAUNCHER_OF_8ceb6ca EMPTY_FOLDER

Two regions of three nodes, named as LocalCluster names them. eu-3 stops early, so that it needs a snapshot afterwards. At the end
the nodes of us are killed with SIGKILL, and those of eu stop cleanly.
"""
import json, os, shutil, socket, subprocess, sys, time, urllib.request

NODES = [f'{region}-{number}' for region in ('us', 'eu') for number in (1, 2, 3)]
FIRST_PORT = 24700


def port(node, offset):
    return FIRST_PORT + 10 * NODES.index(node) + offset


def start(launcher, folder, node):
    peers = lambda region: {n: f'127.0.0.1:{port(n, 0)}' for n in NODES if n.startswith(region)}
    database = lambda number, home: {'id': number, 'home': home, 'users': {'default': {'token': f'token-{home}'}}}
    config = {
        'cluster': 'test', 'node': node, 'data': f'{folder}/data/{node}', 'raft': {'snapshot-log-bytes': '1MiB'},
        'listen': {name: f'127.0.0.1:{port(node, i + 1)}' for i, name in enumerate(('resp', 'rest', 'admin'))},
        'regions': {region: {'nodes': peers(region)} for region in ('us', 'eu')},
        'databases': {'default': database(0, 'us'), 'eu': database(1, 'eu')},
    }
    with open(f'{folder}/{node}.yaml', 'w') as file:
        json.dump(config, file)
    with open(f'{folder}/{node}.log', 'a') as log:
        return subprocess.Popen([launcher, 'server', '--config', f'{folder}/{node}.yaml'], stdout=log, stderr=log,
                                env={**os.environ, 'MERIDIAN_JAVA_OPTS': '-Xmx400m -XX:TieredStopAtLevel=1'})


def wait(what, condition):
    deadline = time.monotonic() + 240
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(0.3)


def is_ready(node):
    try:
        return urllib.request.urlopen(f'http://127.0.0.1:{port(node, 3)}/readyz').status == 200
    except OSError:
        return False


class Client:
    def __init__(self, node, region):
        self.io = socket.create_connection(('127.0.0.1', port(node, 1))).makefile('rwb')
        self(f'AUTH default+linearizable token-{region}')

    def __call__(self, line):
        words = line.encode().split(b' ')
        self.io.write(b'*%d\r\n' % len(words) + b''.join(b'$%d\r\n%s\r\n' % (len(word), word) for word in words))
        self.io.flush()
        return self.reply()

    def reply(self):
        line = self.io.readline().decode().strip()
        if line[0] == '-':
            raise RuntimeError(line)
        if line[0] in '$*' and line[1:] == '-1':
            return None
        if line[0] == '$':
            return self.io.read(int(line[1:]) + 2)[:-2].decode()
        return [self.reply() for _ in range(int(line[1:]))] if line[0] == '*' else line[1:]


def write(ask, phase, megabytes):
    for _ in range(4 * megabytes):
        ask('SET padding ' + 'x' * 270_000)
    for line in ('INCR counter', f'SET text:{phase} value PX 3000000000000', f'HSET hash {phase} 1', f'RPUSH list {phase}',
                 f'SET expired:{phase} value PX 1', 'WATCH counter', 'MULTI', 'GET counter', 'INCR counter',
                 f'LPUSH list watched-{phase}', 'EXEC'):
        ask(line)


def record(launcher, folder):
    running = {node: start(launcher, folder, node) for node in NODES}
    try:
        wait('ready', lambda: all(map(is_ready, NODES)))
        clients = {region: Client('us-1', region) for region in ('us', 'eu')}
        for ask in clients.values():
            write(ask, 'a', 0)
        running['eu-3'].terminate()
        running['eu-3'].wait()
        time.sleep(5)
        for phase, megabytes in (('b', 2), ('c', 2), ('d', 2), ('e', 0), ('f', 0)):
            for ask in clients.values():
                write(ask, phase, megabytes)
            time.sleep(3)
        reads = ['GET counter', 'STRLEN padding', 'HGETALL hash', 'LRANGE list 0 -1', 'DBSIZE'] + [
            line for phase in 'abcdef' for line in (f'GET text:{phase}', f'PEXPIRETIME text:{phase}', f'EXISTS expired:{phase}')]
        expected = {f'token-{region}': [[line.split(), ask(line)] for line in reads] for region, ask in clients.items()}
        with open(f'{folder}/data/expected.json', 'w') as file:
            json.dump(expected, file)
        for node in NODES:
            running[node].kill() if node.startswith('us') else running[node].terminate()
        for process in running.values():
            process.wait()
    finally:
        for process in running.values():
            process.kill()
    for root, _, files in os.walk(f'{folder}/data'):
        if 'LOG' in files:
            os.remove(f'{root}/LOG')  # RocksDB's diagnostics, with the paths of this machine
    shutil.make_archive(f'{folder}/8ceb6ca-cluster', 'zip', f'{folder}/data')


if __name__ == '__main__':
    record(sys.argv[1], os.path.abspath(sys.argv[2]))
