using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Items;

/// <summary>Single-item writes used as actions of a transaction.</summary>
internal abstract partial class WriteItemOperation
{
    /// <summary>Checks everything but the types of the item's keys, which a transaction reports in another way.
    /// Unlike a single write, an action may have placeholders without an expression.</summary>
    /// <param name="asked">Has what the transaction asks of all actions; gets the plans of this one.</param>
    internal Outcome<WriteItemCall> CheckAction(
        in WriteItemInput input, ItemWriter scratch, WriteRequest asked, RequestAccess access)
    {
        asked.Kind = Kind;
        TableLookup table = Context.FindTable(access, ItemActions.Of(Kind), input.TableName);
        int size = 0;
        ApiError? error = table.NameError
            ?? StrictParameters.Check(Context.Router.Options, in input.Expressions, in input.Legacy, scratch)
            ?? input.Item.Error
            ?? CheckItem(input.Item.MapIn(scratch), out size)
            ?? Compile(in input, scratch, table, asked)
            ?? (asked.Update.Length > Limits.ItemBytesMax / 2 || Options.IsStrict
                ? CheckUpdateSize(asked, input.Item.MapIn(scratch))
                : null)
            ?? table.Missing;
        access.HoldPlan(asked.Update.Length + asked.Condition.Length);
        return error is not null ? error : new WriteItemCall(table.Schema, 0, asked, CapacityMode.None, size)
        {
            TableName = input.TableName!.Value, // the table was found by it
            Part = access.AddPart(table.Schema, asked),
        };
    }

    /// <summary>Adds the place of the item.</summary>
    /// <returns>The error: the keys do not fit the table.</returns>
    internal Outcome<WriteItemCall> CompleteAction(in WriteItemCall call, in WriteItemInput input, ItemWriter scratch)
    {
        MapView item = input.Item.MapIn(scratch);
        return CheckKeys(call.Table, item) is { } error
            ? error
            : Complete(call.Table, item, call.Request, CapacityMode.None, call.SizeAfter) with
            {
                TableName = call.TableName,
                Part = call.Part,
            };
    }
}
