using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Operations;

/// <summary>An error at a specific location in a document.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiErrorDetail")]
public sealed record ApiErrorDetail
{
    /// <summary>The error's line number, starting at 1, or 0 if the error has no location.</summary>
    [Id(0)]
    public int Line { get; init; }

    /// <summary>The error's column number, starting at 1, or 0 if the error has no location.</summary>
    [Id(1)]
    public int Column { get; init; }

    /// <summary>The error message.</summary>
    [Id(2)]
    public required string Message { get; init; }

    /// <summary>The path of the invalid value, such as <c>trainer.epochs</c>; null for the whole document.</summary>
    [Id(3)]
    public string? Path { get; init; }

    /// <summary>The key that is unknown or missing in the mapping at <see cref="Path"/>; null for other errors.</summary>
    [Id(4)]
    public string? Key { get; init; }

    /// <summary>The message without <see cref="Path"/>, for clients that have another name for the value; null if it is not given separately.</summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }
}
