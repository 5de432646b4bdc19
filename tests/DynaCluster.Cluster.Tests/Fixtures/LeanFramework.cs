using System.Reflection;
using System.Runtime.CompilerServices;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(DynaCluster.Cluster.Tests.Fixtures.LeanFramework))]

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>
/// Starts no servers for explicit tests that do not run. xUnit creates a fixture unless all its tests have a reason to
/// be skipped, so this gives them one.
/// </summary>
public sealed class LeanFramework(string? configFileName) : XunitTestFramework(configFileName)
{
    private readonly string? _configFileName = configFileName;

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly)
        => new Executor(new XunitTestAssembly(assembly, _configFileName));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken)
        {
            if (executionOptions.ExplicitOptionOrDefault() == ExplicitOption.Off)
            {
                foreach (XunitTestCase test in testCases.OfType<XunitTestCase>().Where(static one => one.Explicit))
                {
                    SetSkipReason(test, "The test is explicit.");
                }
            }

            return base.RunTestCases(testCases, executionMessageSink, executionOptions, cancellationToken);
        }

        [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_SkipReason")]
        private static extern void SetSkipReason(XunitTestCase test, string reason);
    }
}
