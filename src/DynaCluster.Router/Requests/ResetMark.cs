namespace DynaCluster.Router.Requests;

/// <summary>Hides the state that outlives the tables which a reset has deleted.</summary>
/// <param name="Number">Is added to the tokens of transactions, so that the next test can use them again.</param>
/// <param name="LastStream">Streams up to this id are no longer listed.</param>
internal sealed record ResetMark(int Number, ulong LastStream);
