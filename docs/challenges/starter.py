# A node for `replab challenge`. `replab help own-nodes` describes the messages.
# Standard output is only for messages: print your own notes with file=sys.stderr.
import itertools
import json
import os
import sys
import threading
import time
import traceback

node_id = ""
peers = []  # all nodes except this one

# Your part: one function for each type of message. Only one function or timer runs at a time.


def on_init(message):
    global node_id, peers
    node_id = message["body"]["node_id"]
    peers = [one for one in message["body"]["node_ids"] if one != node_id]
    # Load your records, and start your timers here.
    reply(message)


def on_echo(message):
    reply(message, echo=message["body"]["echo"])


handlers = {"init": on_init, "echo": on_echo}

# Helpers.

lock = threading.Lock()
callbacks = {}
# After a crash, a late reply to the old process must not match a new request.
ids = itertools.count(time.time_ns() // 1000)
record_file = os.path.join(os.environ.get("REPLAB_DATA_DIR", "."), "records")


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def reply(message, **fields):
    """Answers a message of the type X with the type X_ok."""
    body = message["body"]
    send(message["src"], {"type": body["type"] + "_ok", **fields, "in_reply_to": body["msg_id"]})


def refuse(message, code, text):
    """The codes: 11 not now, 20 no such key, 22 wrong old value. They promise that the request has no effect."""
    reply(message, type="error", code=code, text=text)


def request(dest, body, on_reply):
    """Calls on_reply with the body of the reply. If a message is lost, that never happens."""
    msg_id = next(ids)
    callbacks[msg_id] = on_reply
    send(dest, {**body, "msg_id": msg_id})


def every(ms, work):
    def repeat():
        try:
            while True:
                time.sleep(ms / 1000)
                with lock:
                    work()
        except Exception:
            # Otherwise only this thread would end, and the node would run on without its timer.
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=repeat, daemon=True).start()


def show_state(**state):
    """Feeds the picture. The fields are role, leader, epoch, position and values; give those that you have."""
    print("replab: " + json.dumps(state), file=sys.stderr, flush=True)


def save_record(record):
    """Adds a record to a file that survives a crash of the node."""
    with open(record_file, "a") as file:
        file.write(json.dumps(record) + "\n")


def load_records():
    """All saved records, the oldest first."""
    if not os.path.exists(record_file):
        return []
    with open(record_file, "r+b") as file:
        # A crash may have cut the last record short. It must go before the next one is added.
        whole = file.read().split(b"\n")[:-1]
        file.truncate(sum(len(line) + 1 for line in whole))
    return [json.loads(line) for line in whole]


def handle(message):
    body = message["body"]
    if "in_reply_to" in body:
        callbacks.pop(body["in_reply_to"], lambda _: None)(body)
    elif body["type"] in handlers:
        handlers[body["type"]](message)
    elif "msg_id" in body:
        refuse(message, 10, f'add a function for "{body["type"]}" to the handlers of your node')
    else:
        print("no handler for", message, file=sys.stderr)


for line in sys.stdin:
    with lock:
        handle(json.loads(line))
