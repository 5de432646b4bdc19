namespace DynaCluster.Router.Requests;

/// <summary>Hides the state that outlives the tables which a reset has deleted.</summary>
/// <param name="Number">Appended to transaction tokens, so that the next test can reuse them.</param>
/// <param name="LastStream">Streams up to this id are no longer listed.</param>
internal sealed record ResetMark(int Number, ulong LastStream);
