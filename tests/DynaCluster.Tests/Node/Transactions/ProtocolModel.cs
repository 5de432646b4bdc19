using static DynaCluster.Tests.Node.Transactions.ModelState;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>
/// The protocol without bytes: two groups with an item each, routers, late messages, new leaders, old tokens. All
/// orders in which things can happen are walked through, and every state is looked at. It is written from what the
/// protocol is to do, not from the code.
/// </summary>
internal sealed class ProtocolModel(Rules rules, ModelCase scenario)
{
    private readonly int[] _transactionOf =
        [.. scenario.Transactions.SelectMany(static (one, at) => Enumerable.Repeat(at, one.Tries))];

    /// <summary>Walks through all states.</summary>
    /// <param name="count">Of them.</param>
    /// <returns>How it comes to a wrong one; null: there is none.</returns>
    public IReadOnlyList<string>? Explore(out int count)
    {
        string first = new('\0', (int)Field.Count + (_transactionOf.Length * (int)Of.Count));
        Dictionary<string, (string From, string Step)> seen = new() { [first] = ("", "") };
        Queue<string> open = new([first]);
        while (open.TryDequeue(out string? at))
        {
            foreach ((string step, char[] next) in Next(at))
            {
                string state = new(next);
                if (!seen.TryAdd(state, (at, step)))
                {
                    continue;
                }

                if (FindWrong(next) is { } wrong)
                {
                    count = seen.Count;
                    return [.. Trace(seen, state), wrong];
                }

                open.Enqueue(state);
            }
        }

        count = seen.Count;
        return null;
    }

    private static IEnumerable<string> Trace(Dictionary<string, (string From, string Step)> seen, string state)
    {
        Stack<string> steps = new();
        for (; seen[state].Step.Length > 0; state = seen[state].From)
        {
            steps.Push(seen[state].Step);
        }

        return steps;
    }

    private bool Has(Rules rule) => (rules & rule) != 0;

    private ModelTransaction TransactionOf(int one) => scenario.Transactions[_transactionOf[one]];

    private IEnumerable<int> Tries => Enumerable.Range(0, _transactionOf.Length);

    private IEnumerable<int> SameToken(int one) => Tries.Where(other => _transactionOf[other] == _transactionOf[one]);

    private string NameOf(int one) => $"{TransactionOf(one).Name}{one}";

    private IEnumerable<(string Step, char[] State)> Next(string from)
    {
        foreach (int one in Tries)
        {
            foreach ((string what, Func<char[], bool> step) in StepsOf(one))
            {
                char[] state = from.ToCharArray();
                if (step(state))
                {
                    yield return ($"{NameOf(one)} {what}", state);
                }
            }
        }

        foreach ((string what, Func<char[], bool> step) in ((string, Func<char[], bool>)[])
        [
            ("x gets a new leader", LeadX), ("y gets a new leader", LeadY), ("tokens are forgotten", Forget),
            ("a write to y", Write), ("a read goes on", Read),
        ])
        {
            char[] state = from.ToCharArray();
            if (step(state))
            {
                yield return (what, state);
            }
        }
    }

    private (string What, Func<char[], bool> Step)[] StepsOf(int one) =>
    [
        ("begins", state => Begin(state, one)),
        ("is prepared in y", state => Prepare(state, one)),
        ("hears of its preparation", state => HearPrepared(state, one)),
        ("is decided in x", state => Decide(state, one)),
        ("hears of its decision", state => HearDecided(state, one)),
        ("is settled in y by its router", state => SettleByRouter(state, one)),
        ("answers its client", state => Answer(state, one)),
        ("is asked about by y", state => Ask(state, one)),
        ("is settled in y by what x said", state => SettleByAnswer(state, one)),
    ];

    /// <summary>A second try under a token begins when the client has waited for long enough: at any time.</summary>
    private bool Begin(char[] state, int one)
    {
        bool isNext = one == 0 || _transactionOf[one - 1] != _transactionOf[one] || Is(state, one - 1, Of.Router);
        if (Is(state, one, Of.Router) || !isNext)
        {
            return false;
        }

        Set(state, one, Of.Router, Driver.Prepares);
        Set(state, one, Of.Prepare, Message.Sent);
        At(state, one, Of.Since) = At(state, Field.EpochX);
        return true;
    }

    private bool Prepare(char[] state, int one)
    {
        if (At(state, one, Of.Prepare) != (char)Message.Sent)
        {
            return false;
        }

        Touch touch = TransactionOf(one).Y;
        bool isLocked = Tries.Any(other => Is(state, other, Of.KnownToHold)
            && (touch == Touch.Write || TransactionOf(other).Y == Touch.Write
                || SameToken(one).Contains(other)));
        Set(state, one, Of.Prepare, isLocked ? Message.Refused : Message.Done);
        if (!isLocked)
        {
            At(state, one, Of.SawY) = At(state, Field.VersionY);
            At(state, one, Of.Holds) = (char)1;
            At(state, one, Of.KnownToHold) = (char)(touch == Touch.Write || Has(Rules.LocksChecks) ? 1 : 0);
        }

        return true;
    }

    private bool HearPrepared(char[] state, int one)
    {
        Message answer = (Message)At(state, one, Of.Prepare);
        if (At(state, one, Of.Router) != (char)Driver.Prepares || answer is not (Message.Done or Message.Refused))
        {
            return false;
        }

        Set(state, one, Of.Prepare, Message.Received);
        if (answer == Message.Done)
        {
            Set(state, one, Of.Router, Driver.Decides);
            Set(state, one, Of.Decide, Message.Sent);
            return true;
        }

        bool isLate = Has(Rules.ComparesSince) && At(state, one, Of.Since) < At(state, Field.EpochX);
        if (Has(Rules.LooksBeforeFailure) && (isLate
            || SameToken(one).Any(other => Is(state, other, Of.IsInLedger) || Is(state, other, Of.KnownToHold))))
        {
            Set(state, one, Of.Router, Driver.Left); // it is done, or in progress: the client will ask again
            return true;
        }

        Set(state, one, Of.Router, Driver.ToldFailure);
        if (SameToken(one).Any(other => Is(state, other, Of.IsDecided) || Is(state, other, Of.Holds)))
        {
            At(state, Field.Wrong) = 'f';
        }

        return true;
    }

    private bool Decide(char[] state, int one)
    {
        if (At(state, one, Of.Decide) != (char)Message.Sent)
        {
            return false;
        }

        if (Has(Rules.KnowsTokens) && SameToken(one).Any(other => Is(state, other, Of.IsInLedger)))
        {
            Set(state, one, Of.Decide, Message.Repeated);
            return true;
        }

        bool isVoid = (Has(Rules.KeepsVoid) && Is(state, one, Of.IsVoid))
            || (Has(Rules.ComparesSince) && At(state, one, Of.Since) < At(state, Field.EpochX));
        Set(state, one, Of.Decide, isVoid ? Message.Void : Message.Done);
        if (!isVoid)
        {
            At(state, one, Of.IsInLedger) = (char)1;
            At(state, one, Of.IsDecided) = (char)1;
            At(state, one, Of.SawX) = At(state, Field.VersionX);
            At(state, one, Of.WroteX) = TransactionOf(one).X == Touch.Write ? ++At(state, Field.VersionX) : '\0';
        }

        return true;
    }

    private bool HearDecided(char[] state, int one)
    {
        Message answer = (Message)At(state, one, Of.Decide);
        if (At(state, one, Of.Router) != (char)Driver.Decides
            || answer is not (Message.Done or Message.Void or Message.Repeated))
        {
            return false;
        }

        Set(state, one, Of.Decide, Message.Received);
        Set(state, one, Of.Settle, answer == Message.Done ? Settling.Commit : Settling.Drop);
        Set(state, one, Of.Router, answer == Message.Done ? Driver.Finishes : Driver.Left);
        if (answer == Message.Done && !Has(Rules.AnswersLast))
        {
            Set(state, one, Of.Router, Driver.Answered);
        }

        return true;
    }

    private bool SettleByRouter(char[] state, int one)
    {
        Settling settling = (Settling)At(state, one, Of.Settle);
        if (settling is not (Settling.Commit or Settling.Drop))
        {
            return false;
        }

        Set(state, one, Of.Settle, Settling.Done);
        Settle(state, one, settling == Settling.Commit);
        return true;
    }

    private bool Answer(char[] state, int one)
    {
        if (At(state, one, Of.Router) != (char)Driver.Finishes || At(state, one, Of.Settle) != (char)Settling.Done)
        {
            return false;
        }

        Set(state, one, Of.Router, Driver.Answered);
        return true;
    }

    /// <summary>The patience of a group may end at any time.</summary>
    private bool Ask(char[] state, int one)
    {
        if (!Is(state, one, Of.Holds) || Is(state, one, Of.Asked))
        {
            return false;
        }

        bool isDecided = Is(state, one, Of.IsInLedger);
        Set(state, one, Of.Asked, isDecided ? Settling.Commit : Settling.Drop);
        At(state, one, Of.IsVoid) = (char)(isDecided ? 0 : 1);
        return true;
    }

    private bool SettleByAnswer(char[] state, int one)
    {
        Settling said = (Settling)At(state, one, Of.Asked);
        if (said is not (Settling.Commit or Settling.Drop))
        {
            return false;
        }

        Set(state, one, Of.Asked, Settling.Done);
        Settle(state, one, said == Settling.Commit);
        return true;
    }

    private void Settle(char[] state, int one, bool commits)
    {
        if (Is(state, one, Of.Holds) && commits && TransactionOf(one).Y == Touch.Write)
        {
            At(state, one, Of.WroteY) = ++At(state, Field.VersionY);
        }

        At(state, one, Of.Holds) = At(state, one, Of.KnownToHold) = '\0';
    }

    private bool LeadX(char[] state)
    {
        if (At(state, Field.LeadersX) == scenario.LeadersOfX)
        {
            return false;
        }

        At(state, Field.LeadersX)++;
        At(state, Field.EpochX)++;
        foreach (int one in Tries)
        {
            At(state, one, Of.IsVoid) = '\0';
        }

        return true;
    }

    private bool LeadY(char[] state)
    {
        if (At(state, Field.LeadersY) == scenario.LeadersOfY)
        {
            return false;
        }

        At(state, Field.LeadersY)++;
        foreach (int one in Tries.Where(_ => !Has(Rules.LoadsLocks)))
        {
            At(state, one, Of.KnownToHold) = '\0';
        }

        return true;
    }

    /// <summary>Tokens do not count any more. Who sends one again later makes a new request, so only those who are late
    /// are looked at.</summary>
    private bool Forget(char[] state)
    {
        bool mayBeAskedFor = Has(Rules.KeepsOutcomes) && Tries.Any(one => Is(state, one, Of.Holds));
        if (!scenario.Forgets || mayBeAskedFor || !Tries.Any(one => Is(state, one, Of.IsInLedger))
            || Tries.Any(one => !Is(state, one, Of.Router)))
        {
            return false;
        }

        At(state, Field.EpochX)++;
        foreach (int one in Tries)
        {
            At(state, one, Of.IsInLedger) = '\0';
        }

        return true;
    }

    private bool Write(char[] state)
    {
        if (!scenario.HasWriter || At(state, Field.WriterWroteY) != 0
            || Tries.Any(one => Is(state, one, Of.KnownToHold)))
        {
            return false;
        }

        At(state, Field.WriterWroteY) = ++At(state, Field.VersionY);
        return true;
    }

    /// <summary>x, y, and both again until nothing was locked or has changed: three times at most.</summary>
    private bool Read(char[] state)
    {
        int step = At(state, Field.ReaderStep);
        int rounds = Has(Rules.ReadsTwice) ? 3 : 1;
        if (!scenario.HasReader || step == 'd' || step == 2 * rounds)
        {
            return false;
        }

        (Field version, Field seen) = step % 2 == 0
            ? (Field.VersionX, Field.ReaderX)
            : (Field.VersionY, Field.ReaderY);
        if (step % 2 == 0)
        {
            At(state, Field.ReaderSawLock) = At(state, Field.ReaderChanged) = '\0';
        }
        else if (Has(Rules.HeedsLocks)
            && Tries.Any(one => Is(state, one, Of.KnownToHold) && TransactionOf(one).Y == Touch.Write))
        {
            At(state, Field.ReaderSawLock) = (char)1;
        }

        At(state, Field.ReaderChanged) |= (char)(At(state, seen) == At(state, version) ? 0 : 1);
        At(state, seen) = At(state, version);
        bool isWhole = step % 2 == 1 && At(state, Field.ReaderSawLock) == 0
            && (!Has(Rules.ReadsTwice) || (step > 1 && At(state, Field.ReaderChanged) == 0));
        At(state, Field.ReaderStep) = isWhole ? 'd' : (char)(step + 1);
        return true;
    }

    private string? FindWrong(char[] state)
    {
        if (At(state, Field.Wrong) != 0)
        {
            return "a client was told of a failure, and it was done, or may be";
        }

        foreach (int one in Tries)
        {
            bool writesY = TransactionOf(one).Y == Touch.Write;
            if (writesY && Is(state, one, Of.WroteY) && !Is(state, one, Of.IsDecided))
            {
                return $"{NameOf(one)}: y was written, x was not decided";
            }

            if (writesY && Is(state, one, Of.IsDecided) && !Is(state, one, Of.WroteY) && !Is(state, one, Of.Holds))
            {
                return $"{NameOf(one)}: x was decided, y will never be written";
            }

            if (writesY && At(state, one, Of.Router) == (char)Driver.Answered && !Is(state, one, Of.WroteY))
            {
                return $"{NameOf(one)}: its client was answered, and y is as it was";
            }

            if (SameToken(one).Count(other => Is(state, other, Of.IsDecided)) > 1)
            {
                return $"{NameOf(one)}: it was done twice under one token";
            }
        }

        return HaveOrder(state) ? null : "nobody can say who came first";
    }

    private bool HaveOrder(char[] state)
    {
        List<ModelPart> parts = [.. Tries.Where(one => Is(state, one, Of.IsDecided)).Select(one => new ModelPart(
            At(state, one, Of.SawX), At(state, one, Of.SawY), At(state, one, Of.WroteX), At(state, one, Of.WroteY)))];
        if (At(state, Field.WriterWroteY) is > '\0' and char wrote)
        {
            parts.Add(new ModelPart(null, (char)(wrote - 1), '\0', wrote));
        }

        if (At(state, Field.ReaderStep) == 'd')
        {
            parts.Add(new ModelPart(At(state, Field.ReaderX), At(state, Field.ReaderY), '\0', '\0'));
        }

        return ModelPart.HaveOrder(parts);
    }
}
