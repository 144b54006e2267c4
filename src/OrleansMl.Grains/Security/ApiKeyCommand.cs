namespace OrleansMl.Grains.Security;

/// <summary>An applied command, kept to recognize retries.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyCommand")]
internal sealed record ApiKeyCommand
{
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The ID of the key, or a description of the change to a project.</summary>
    [Id(1)]
    public required string KeyId { get; init; }

    [Id(2)]
    public ApiKeyCommandKind Kind { get; init; }
}
