using System.Diagnostics;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Tests.Telemetry.Traces;

public sealed class TraceHeaderTests
{
    private const string Trace = "5759e988bd862e3fe1be46a994272793";
    private const string Span = "53995c3f42cd8ad8";
    private const string Root = "Root=1-5759e988-bd862e3fe1be46a994272793";

    [Theory]
    [InlineData($"00-{Trace}-{Span}-01", null, true)]
    [InlineData($"00-{Trace}-{Span}-00", $"{Root};Parent={Span};Sampled=1", false)]
    [InlineData(null, $"{Root};Parent={Span};Sampled=1;Lineage=a87bd80c:1", true)]
    [InlineData("broken", $"Sampled=0; Parent={Span}; {Root}", false)]
    public void The_caller_and_its_decision_are_read(string? traceParent, string? amazon, bool isSampled)
    {
        ActivityContext caller = TraceHeaders.Parse(traceParent, null, amazon);
        Assert.Equal(
            (Trace, Span, isSampled),
            (caller.TraceId.ToString(), caller.SpanId.ToString(), caller.TraceFlags == ActivityTraceFlags.Recorded));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData(Root)] // as load balancers add it
    [InlineData($"{Root};Parent={Span};Sampled=?")]
    [InlineData($"{Root};Parent=zzzzzzzzzzzzzzzz;Sampled=1")]
    [InlineData($"00-00000000000000000000000000000000-{Span}-01")]
    public void What_cannot_be_used_is_no_caller(string? header)
        => Assert.Equal(default, TraceHeaders.Parse(header, header, header));
}
