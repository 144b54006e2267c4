using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Gateway.Datasets;

/// <summary>What a flow's import takes.</summary>
internal sealed record ImportStepDocument
{
    [Key("The dataset; its first import makes it.")]
    [Text(
        "1 to 100 lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit",
        100,
        "^[a-z0-9][a-z0-9._-]*$"
    )]
    public required string Dataset { get; init; }

    [Key("Files of the silo, below Gateway:ImportRoots; the last part may have *: inbox/*.csv.")]
    [Text("a path", 1_000)]
    [Count(1, 100)]
    public required IReadOnlyList<string> Files { get; init; }

    [Key("Add the rows to those that are there; else they take their place.")]
    public bool Append { get; init; } = true;

    [Key("Kinds of columns in place of those that are found out.", Unset = "found out")]
    [Count(1, 2_000, Keys = "columns' names")]
    public IReadOnlyDictionary<string, ColumnKind> Columns { get; init; } =
        new Dictionary<string, ColumnKind>();

    [Key(
        "The time column: validation and test rows are later than the training rows.",
        Unset = "that of the dataset"
    )]
    [Text("a column's name", 200)]
    public string? Time { get; init; }

    [Key(
        "The group column: all rows of an entity stay in one split.",
        Unset = "that of the dataset"
    )]
    [Text("a column's name", 200)]
    public string? Group { get; init; }

    /// <summary>Returns the split policy to import with; null leaves it to the importer.</summary>
    /// <param name="current">The policy of the dataset's latest version, if there is one.</param>
    public SplitPolicy? SplitsAfter(SplitPolicy? current)
    {
        var (time, group) = (Time ?? current?.Time, Group ?? current?.Group);
        if (time is null && group is null)
            return null;
        return (time, group) == (current?.Time, current?.Group)
            ? current
            : new SplitPolicy { Time = time, Group = group };
    }
}
