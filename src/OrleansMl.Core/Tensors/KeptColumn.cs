namespace OrleansMl.Core.Tensors;

/// <summary>A request's values of a column that is stored with its inputs, one per row; null if missing.</summary>
public sealed record KeptColumn(string Column, string?[] Values);
