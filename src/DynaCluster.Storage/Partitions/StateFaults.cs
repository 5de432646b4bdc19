using DynaCluster.Model.Errors;

namespace DynaCluster.Storage.Partitions;

/// <summary>How a state reports the failures of its store to its owner.</summary>
/// <param name="Failing">Called before a failure of the engine is thrown.</param>
/// <param name="Stopped">Called when applying or flushing has failed for damage or a full disk. The state then accepts
/// no more entries, and its owner must reopen or replace it.</param>
public sealed record StateFaults(Action<StoreException> Failing, Action<StoreException> Stopped);
