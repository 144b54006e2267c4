namespace OrleansMl.Grains.Models;

/// <summary>A completed command, with the data needed to replay its response to a retry.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelCommand")]
internal sealed record ModelCommand
{
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>For a registration: the version created.</summary>
    [Id(1)]
    public int? Registered { get; init; }

    /// <summary>For an alias move: the alias.</summary>
    [Id(2)]
    public string? Alias { get; init; }

    /// <summary>For an alias move: the target version.</summary>
    [Id(3)]
    public int? Target { get; init; }

    /// <summary>For an alias move: all aliases afterwards.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, int>? Aliases { get; init; }

    /// <summary>For an alias move: the total number of moves afterwards.</summary>
    [Id(5)]
    public long Moves { get; init; }

    /// <summary>For an alias move: the latest version at that time.</summary>
    [Id(6)]
    public int LastVersion { get; init; }
}
