using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("DynaCluster.Tests")]
[assembly: InternalsVisibleTo("DynaCluster.Bench")] // compares direct links with gRPC
