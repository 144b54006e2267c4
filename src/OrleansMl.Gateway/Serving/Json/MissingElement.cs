namespace OrleansMl.Gateway.Serving.Json;

/// <summary>A null tensor element that has not yet been validated against the model's signature.</summary>
/// <param name="Tensor">The input's name.</param>
/// <param name="Datatype">The datatype declared in the request.</param>
/// <param name="Index">The zero-based, row-major index of the first null.</param>
internal sealed record MissingElement(string Tensor, string Datatype, long Index);
