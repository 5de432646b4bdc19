using System.Diagnostics.Metrics;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Metering;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Tests.Router.Metering;

public sealed class RequestMeterTests
{
    [Fact]
    public void Outcomes_have_the_names_that_the_alerts_ask_for()
    {
        const string operation = nameof(RequestMeterTests); // other tests record meanwhile
        List<object?> outcomes = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, listening) =>
        {
            if (instrument.Name == MetricList.Requests.Name)
            {
                listening.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags[0].Value is operation)
            {
                outcomes.Add(tags[1].Value);
            }
        });
        listener.Start();
        ApiError?[] ends =
        [
            null, ApiErrors.ResourceMissing(), ApiErrors.Throttled(new Throttle(ThrottleCause.Overload)),
            ApiErrors.Throttled(new Throttle(ThrottleCause.Quota), isWrite: true, isOnDemand: true, "arn"),
            ApiErrors.CatalogUnconfirmed,
        ];
        Array.ForEach(ends, static end => RequestMeter.Record(operation, end, TimeSpan.Zero));
        Assert.Equal(["ok", "refused", "throttled", "throttled", "failed"], outcomes);
    }
}
