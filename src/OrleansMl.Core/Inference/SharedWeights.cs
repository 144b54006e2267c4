namespace OrleansMl.Core.Inference;

/// <summary>A session's use of weights that stay in memory, once, until the last session that uses them is disposed.</summary>
/// <param name="Id">The same for all those sessions.</param>
/// <param name="Bytes">The size of the weights.</param>
/// <param name="UsedBytes">The bytes of this session's file that they replace.</param>
public sealed record SharedWeights(long Id, long Bytes, long UsedBytes);
