namespace OrleansMl.Contracts.Erasure;

/// <summary>A request to erase everything that is stored about some people or other entities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ErasureRequest")]
public sealed record ErasureRequest
{
    /// <summary>The maximum number of values in one request.</summary>
    public const int MaxValues = 1_000;

    /// <summary>The ID of the erasure and its task; with a <see cref="Record"/>, only of the task. Repeating a request with the same ID returns the same erasure.</summary>
    [Id(0)]
    public string? Id { get; init; }

    /// <summary>The names under which tables and events store the identifier, such as <c>customer_id</c>. Letter case and separators are ignored.</summary>
    [Id(1)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The identifiers to erase. The cluster stores only their keyed hashes.</summary>
    [Id(2)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>The project to search. Null searches all projects, which only a cluster administrator may do.</summary>
    [Id(3)]
    public string? Project { get; init; }

    /// <summary>
    /// Whether the values are also matched outside the named columns. With a <see cref="Record"/>, <see cref="ErasureMatch.Everywhere"/>
    /// erases the matches that its receipt lists as remaining.
    /// </summary>
    [Id(4)]
    public ErasureMatch Match { get; init; }

    /// <summary>An earlier erasure to apply again, which updates its receipt. It takes the place of the columns, the values and the project.</summary>
    [Id(5)]
    public ErasureRecord? Record { get; init; }

    /// <summary>Whether to list what would be erased, without changing anything.</summary>
    [Id(6)]
    public bool DryRun { get; init; }

    /// <summary>Whether to retrain the affected model versions that have an alias or serve by default, and to promote their replacements.</summary>
    [Id(7)]
    public bool Retrain { get; init; }

    /// <summary>Whether to permanently delete the affected model versions that are not in use.</summary>
    [Id(8)]
    public bool DeleteModels { get; init; }

    /// <summary>
    /// The stopped silos that will not return, at most 1,000. Any other stopped silo keeps the erasure incomplete until it is started again.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<string>? RetiredSilos { get; init; }

    /// <summary>
    /// The resources whose doubtful matches are not the person's, at most 1,000, by their names in <see cref="ErasureReceipt.Remaining"/>.
    /// A version stands for all versions. The matches stay, and the receipt says that they were declared unrelated.
    /// </summary>
    [Id(10)]
    public IReadOnlyList<string>? Unrelated { get; init; }
}
