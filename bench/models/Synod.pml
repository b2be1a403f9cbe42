/* caulk's paxossynod with A acceptors, two proposers and MAXB ballots (2..7), as in Synod.m (benchmark input for SPIN; written for this project). */
#ifndef A
#define A 3
#endif
#ifndef MAXB
#define MAXB 3
#endif

/* A ballot has one value, so a proposal is known by its ballot. 0 stands for "no ballot" and "no value". Sets are bits. */
byte promised[A], accepted[A];
byte voted[A];              /* the ballots in which an acceptor has accepted, and sent Accepted */
byte promise[A];            /* the ballots for which it has sent Promise */
byte reported[A * MAXB];    /* the proposal in that message */
byte ballot[2];             /* a proposer has sent Prepare for this one, and its earlier ones; proposer 0 has the odd ones */
byte highest[2], counted[2];
byte value[MAXB + 1];       /* that in Accept, if that was sent */

hidden byte i, k, n, chosen;

#define BIT(x)          (1 << (x))
#define REPORTED(a, b)  reported[(a) * MAXB + (b) - 1]

inline checkAgreement() {
  chosen = 0;
  for (k : 1 .. MAXB) {
    n = 0;
    for (i : 0 .. A - 1) { n = n + ((voted[i] >> k) & 1) };
    if
    :: n > A / 2 -> assert(chosen == 0 || chosen == value[k]); chosen = value[k]
    :: else
    fi
  };
  skip
}

inline countPromise(p, a) {
  counted[p] = counted[p] | BIT(a);
  highest[p] = (REPORTED(a, ballot[p]) > highest[p] -> REPORTED(a, ballot[p]) : highest[p]);
  n = 0;
  for (i : 0 .. A - 1) { n = n + ((counted[p] >> i) & 1) };
  if
  :: n > A / 2 -> value[ballot[p]] = (highest[p] == 0 -> p + 1 : value[highest[p]]); highest[p] = 0; counted[p] = 0
  :: else
  fi
}

#define OF_PROPOSER(p) \
  :: d_step { ballot[p] > 0 && value[ballot[p]] == 0 && (promise[_pid] & BIT(ballot[p])) && !(counted[p] & BIT(_pid)) -> countPromise(p, _pid) }

#define OF_BALLOT(b) \
  :: d_step { b <= ballot[1 - b % 2] && b > promised[_pid] -> \
       promised[_pid] = b; promise[_pid] = promise[_pid] | BIT(b); REPORTED(_pid, b) = accepted[_pid] } \
  :: d_step { value[b] > 0 && b >= promised[_pid] && !(voted[_pid] & BIT(b)) -> \
       promised[_pid] = b; accepted[_pid] = b; voted[_pid] = voted[_pid] | BIT(b); checkAgreement() }

/* The steps of an acceptor, and those in which a proposer receives its promise. */
active [A] proctype acceptor()
{
end:
  do
  OF_PROPOSER(0)
  OF_PROPOSER(1)
  OF_BALLOT(1)
  OF_BALLOT(2)
#if MAXB > 2
  OF_BALLOT(3)
#endif
#if MAXB > 3
  OF_BALLOT(4)
#endif
#if MAXB > 4
  OF_BALLOT(5)
#endif
#if MAXB > 5
  OF_BALLOT(6)
#endif
#if MAXB > 6
  OF_BALLOT(7)
#endif
  od
}

#define PREPARE(p) \
  :: d_step { ballot[p] == 0 || ballot[p] + 2 <= MAXB -> ballot[p] = (ballot[p] == 0 -> p + 1 : ballot[p] + 2); highest[p] = 0; counted[p] = 0 }

active proctype proposers()
{
end:
  do
  PREPARE(0)
  PREPARE(1)
  od
}
