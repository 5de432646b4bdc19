using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("DynaCluster.Tests")]
[assembly: InternalsVisibleTo("DynaCluster.Bench")] // writes a store with small files
