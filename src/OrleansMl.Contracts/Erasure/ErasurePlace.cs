namespace OrleansMl.Contracts.Erasure;

/// <summary>A place that holds or held erased values.</summary>
/// <param name="Kind">The kind of place, such as <c>dataset</c>, <c>topic</c> or <c>task</c>.</param>
/// <param name="Name">The resource's name. An erased value inside a name is replaced by <c>ERASED</c>.</param>
/// <param name="Detail">A description of the data, such as <c>3 rows</c>.</param>
[GenerateSerializer, Immutable]
[Alias("oml.ErasurePlace")]
public sealed record ErasurePlace(string Kind, string Name, string Detail);
