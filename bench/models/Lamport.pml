/* Lamport's mutual exclusion on ordered channels, with at most one crash. It is algos/mutex/lamport.go, step for step.
   N processes each request the critical section ENTRIES times. */
#ifndef N
#define N 3
#endif
#ifndef ENTRIES
#define ENTRIES 1
#endif

mtype = { Request, Ack, Release };

/* No channel is ever full: see the assertion in send. */
#define CAPACITY (2 + ENTRIES)
#define LINK(from, to) link[(from) * (N - 1) + ((to) > (from) -> (to) - 1 : (to))]
chan link[N * (N - 1)] = [CAPACITY] of { mtype, byte };

byte crashed = N;  /* N: nobody */
byte insiders;

hidden byte k, time;
hidden mtype kind;
hidden int mayEnter;

#define self _pid
#define MAX(a, b) ((a) > (b) -> (a) : (b))

inline send(to, what, stamp) {
  assert(len(LINK(self, to)) < CAPACITY);
  LINK(self, to) ! what, stamp
}

inline broadcast(what) {
  for (k : 0 .. N - 1) {
    if
    :: k != self -> send(k, what, clock)
    :: else
    fi
  }
  skip
}

inline receive(from) {
  LINK(from, self) ? kind, time;
  clock = MAX(clock, time) + 1;
  heard[from] = MAX(heard[from], time);
  if
  :: kind == Request -> requests[from] = time; send(from, Ack, clock)
  :: kind == Release -> requests[from] = 0
  :: else
  fi;
  mayEnter = requests[self] != 0;
  for (k : 0 .. N - 1) {
    if
    :: k != self && heard[k] <= requests[self] -> mayEnter = 0
    :: k != self && requests[k] != 0 && requests[k] * N + k < requests[self] * N + self -> mayEnter = 0
    :: else
    fi
  }
  if
  :: mayEnter -> requests[self] = 0; inside = 1; insiders++; assert(insiders == 1)
  :: else
  fi
}

#define RECEIVE(from) :: d_step { crashed != self && from != self && len(LINK(from, self)) > 0 -> receive(from) }

active [N] proctype process()
{
  byte clock, entries = ENTRIES;
  byte requests[N]; /* 0: none */
  byte heard[N];
  bit inside;
end:
  do
  :: d_step { crashed != self && entries > 0 && requests[self] == 0 && !inside -> clock++; entries--; requests[self] = clock; broadcast(Request) }
  :: d_step { crashed != self && inside -> clock++; inside = 0; insiders--; broadcast(Release) }
  :: d_step { crashed == N -> crashed = self }
  RECEIVE(0)
  RECEIVE(1)
#if N > 2
  RECEIVE(2)
#endif
#if N > 3
  RECEIVE(3)
#endif
  od
}
