namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>The part of a stored prediction that a block's body holds.</summary>
/// <param name="Inputs">The row as it was served, as a JSON object.</param>
/// <param name="Key">The key as it was sent.</param>
internal sealed record ServedRow(string? Inputs, string? Key);
