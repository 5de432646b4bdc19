using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>Admits and charges one request's use of one table, and builds DynamoDB's throttling errors.</summary>
internal readonly struct TableCharges(RouterContext router, TableMeter meter, MeteredOperation operation)
{
    public TableMeter Meter => meter;

    /// <param name="index">The id of the index that the request reads, or 0.</param>
    public void Count(uint index = 0) => meter.Count(operation, index);

    /// <param name="pendingUnits">The units that the earlier items of the same batch will consume.</param>
    /// <returns>Null if the read may start.</returns>
    public ApiError? AdmitRead(ulong hash, GetRequest get, double pendingUnits = 0)
        => meter.Admit(0, isWrite: false, pendingUnits) is { } throttle && !router.IsFree(throttle, hash, get)
            ? Throttled(throttle, false, get.Key.Memory)
            : null;

    /// <summary>Also records in the write which GSIs have no capacity left.</summary>
    /// <inheritdoc cref="AdmitRead"/>
    public ApiError? AdmitWrite(WriteRequest write, double pendingUnits = 0)
    {
        if (meter.Admit(0, isWrite: true, pendingUnits) is { } throttle)
        {
            return Throttled(throttle, isWrite: true, write.Key.Memory);
        }

        meter.AddExhaustedIndexes(write);
        return null;
    }

    public void Charge(in ConsumedUnits units, bool isWrite)
    {
        double own = units.Total;
        foreach ((uint index, double part) in units.Globals)
        {
            meter.Charge(operation, index, isWrite, part);
            own -= part;
        }

        foreach ((_, double bytes) in units.Vectors)
        {
            ChargeVectors((long)bytes);
        }

        Charge(own, isWrite);
    }

    public void ChargeVectors(long bytes) => meter.ChargeVectors(operation, bytes);

    public void Charge(double units, bool isWrite) => meter.Charge(operation, 0, isWrite, units);

    /// <summary>Counts the read units that hits in the cache would have consumed.</summary>
    public void Save(double units, uint index = 0) => meter.Save(operation, index, units);

    /// <summary>Counts a group's throttling error and gives it DynamoDB's wording. Returns others as is.</summary>
    public ApiError Explain(ApiError error, bool isWrite, ByteString key)
        => error is { Throttle: { } throttle, ThrottlingReason: null }
            ? Throttled(throttle, isWrite, key.Memory)
            : error;

    /// <summary>Counts a throttled request, and samples its key.</summary>
    /// <param name="key">The storage key of its item; empty if it has none.</param>
    public ApiError Throttled(Throttle throttle, bool isWrite, ReadOnlyMemory<byte> key)
    {
        router.Capacity.Keys.Note(meter, 0, key, isWhole: true, isThrottled: true);
        return Describe(meter.CountThrottled(operation, throttle, isWrite), isWrite);
    }

    /// <summary>Counts the items of a request that is rejected before its keys are known.</summary>
    public ApiError Shed(uint index, bool isWrite, int items)
    {
        Throttle throttle = new(ThrottleCause.Overload) { Index = index };
        for (int item = 1; item < items; item++)
        {
            meter.CountThrottled(operation, throttle, isWrite);
        }

        return Throttled(throttle, isWrite, key: default);
    }

    public ApiError Describe(Throttle throttle, bool isWrite)
    {
        TableDefinition table = meter.Definition;
        string name = throttle.Index != 0 && CapacityResource.Find(table, throttle.Index) is { } index
            ? $"{table.Name}/index/{index.IndexName}"
            : table.Name;
        return ApiErrors.Throttled(
            throttle, isWrite, table.BillingMode == BillingMode.PayPerRequest, router.Options.TableArn(name));
    }
}
