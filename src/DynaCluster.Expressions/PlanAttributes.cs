using System.Text;
using DynaCluster.Expressions.Evaluation;
using DynaCluster.Expressions.Plans;
using DynaCluster.Model;

namespace DynaCluster.Expressions;

/// <summary>Lists the top-level attributes that a plan reads or writes. It reads the plan that will be executed, so it
/// covers placeholders, legacy parameters and PartiQL alike.</summary>
public static class PlanAttributes
{
    /// <param name="plan">A condition, projection or update; may be empty.</param>
    /// <param name="names">Receives the names, perhaps more than once.</param>
    public static void Collect(ReadOnlySpan<byte> plan, ICollection<string> names)
    {
        if (plan.IsEmpty)
        {
            return;
        }

        PlanKind kind = (PlanKind)plan[1];
        int at = PlanReader.Begin(plan, kind);
        switch (kind)
        {
            case PlanKind.Condition:
                Condition(plan, ref at, names);
                break;
            case PlanKind.Projection:
                Projection(plan, at, names);
                break;
            default:
                Update(plan, at, names);
                break;
        }
    }

    private static void Condition(ReadOnlySpan<byte> plan, ref int at, ICollection<string> names)
    {
        ConditionOp operation = (ConditionOp)plan[at++];
        switch (operation)
        {
            case ConditionOp.All or ConditionOp.Any:
                for (int end = PlanReader.End(plan, ref at); at < end;)
                {
                    Condition(plan, ref at, names);
                }

                break;
            case ConditionOp.Not:
                Condition(plan, ref at, names);
                break;
            case ConditionOp.In:
                for (int end = PlanReader.End(plan, ref at); at < end;)
                {
                    Operand(plan, ref at, names);
                }

                break;
            case ConditionOp.Exists or ConditionOp.NotExists or ConditionOp.HasType:
                Path(plan, ref at, names);
                at += operation == ConditionOp.HasType ? 1 : 0;
                break;
            default:
                Invariant.That(operation is >= ConditionOp.Equal and <= ConditionOp.Contains);
                for (int left = operation == ConditionOp.Between ? 3 : 2; left > 0; left--)
                {
                    Operand(plan, ref at, names);
                }

                break;
        }
    }

    private static void Operand(ReadOnlySpan<byte> plan, ref int at, ICollection<string> names)
    {
        if ((OperandOp)plan[at++] == OperandOp.Literal)
        {
            PlanReader.Literal(plan, ref at);
        }
        else
        {
            Path(plan, ref at, names);
        }
    }

    private static void Projection(ReadOnlySpan<byte> plan, int at, ICollection<string> names)
    {
        Invariant.That(plan[at++] == PlanFormat.TreeNames);
        for (int end = PlanReader.End(plan, ref at); at < end;)
        {
            names.Add(Encoding.UTF8.GetString(PlanReader.Name(plan, ref at)));
            at = plan[at++] == PlanFormat.TreeLeaf ? at + sizeof(int) : PlanReader.End(plan, ref at);
        }
    }

    private static void Update(ReadOnlySpan<byte> plan, int at, ICollection<string> names)
    {
        PlanReader.Varint(plan, ref at);
        for (int sections = plan[at++]; sections > 0; sections--)
        {
            for (int end = PlanReader.End(plan, ref at); at < end;)
            {
                UpdateOp operation = (UpdateOp)plan[at++];
                Path(plan, ref at, names);
                if (operation != UpdateOp.Remove)
                {
                    Value(plan, ref at, names);
                }
            }
        }
    }

    private static void Value(ReadOnlySpan<byte> plan, ref int at, ICollection<string> names)
    {
        switch ((ValueOp)plan[at++])
        {
            case ValueOp.Path:
                Path(plan, ref at, names);
                break;
            case ValueOp.Literal:
                PlanReader.Literal(plan, ref at);
                break;
            case ValueOp.IfNotExists:
                Path(plan, ref at, names);
                PlanReader.Integer(plan, ref at);
                Value(plan, ref at, names);
                break;
            default:
                Value(plan, ref at, names);
                Value(plan, ref at, names);
                break;
        }
    }

    private static void Path(ReadOnlySpan<byte> plan, ref int at, ICollection<string> names)
    {
        int nameAt = at + 2; // after the number of steps and the kind of the first one
        names.Add(Encoding.UTF8.GetString(PlanReader.Name(plan, ref nameAt)));
        PlanReader.SkipPath(plan, ref at);
    }
}
