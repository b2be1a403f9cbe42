/* The hygienic philosophers of Chandy and Misra on a ring of N (3..9), with ordered channels. It is compare/dining/main.go, step for step.
   Side 0 is the left one. Each step has its own process, because SPIN's weak fairness is that of processes. */
#ifndef N
#define N 3
#endif

#define THINKING 0
#define HUNGRY   1
#define EATING   2

#define FORK  0
#define TOKEN 1

byte phase[N];
bit fork[2 * N], dirty[2 * N], token[2 * N]; /* by end: 2 * philosopher + side */
chan inbox[2 * N] = [2] of { bit };

/* The other end of an edge. */
#define OPPOSITE(e) ((e) % 2 == 0 -> ((e) + 2 * N - 1) % (2 * N) : ((e) + 1) % (2 * N))

hidden byte kind;

inline serve(p, e) {
  if
  :: phase[p] != EATING && fork[e] && dirty[e] && token[e] -> fork[e] = 0; dirty[e] = 0; inbox[OPPOSITE(e)] ! FORK
  :: else
  fi;
  if
  :: phase[p] == HUNGRY && !fork[e] && token[e] -> token[e] = 0; inbox[OPPOSITE(e)] ! TOKEN
  :: else
  fi
}

inline settle(p) {
  serve(p, 2 * p);
  serve(p, 2 * p + 1);
  if
  :: phase[p] == HUNGRY && fork[2 * p] && fork[2 * p + 1] ->
     phase[p] = EATING; dirty[2 * p] = 1; dirty[2 * p + 1] = 1;
     assert(phase[(p + 1) % N] != EATING && phase[(p + N - 1) % N] != EATING)
  :: else
  fi
}

/* Its two steps are never possible together, so one process is fair to both. */
proctype philosopher(byte me)
{
  do
  :: d_step { phase[me] == THINKING -> phase[me] = HUNGRY; settle(me) }
  :: d_step { phase[me] == EATING -> phase[me] = THINKING; settle(me) }
  od
}

proctype receiver(byte at)
{
  do
  :: d_step {
       inbox[at] ? kind;
       if
       :: kind == FORK -> fork[at] = 1
       :: else -> token[at] = 1
       fi;
       settle((at / 2))
     }
  od
}

/* The philosopher with the lower number has the fork of an edge, and it is dirty. */
init {
  byte i;
  atomic {
    for (i : 0 .. 2 * N - 1) {
      fork[i] = i < OPPOSITE(i);
      dirty[i] = fork[i];
      token[i] = !fork[i];
      run receiver(i)
    }
    for (i : 0 .. N - 1) {
      run philosopher(i)
    }
  }
}

ltl eats { [] (phase[0] == HUNGRY -> <> (phase[0] == EATING)) }
