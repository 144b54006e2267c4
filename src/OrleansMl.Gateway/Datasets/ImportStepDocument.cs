using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Datasets;

/// <summary>The settings of a flow's import step.</summary>
internal sealed record ImportStepDocument : IUsesResources
{
    [Key("The dataset to import into. The first import creates it.")]
    [Text(
        "1 to 100 lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit",
        100,
        "^[a-z0-9][a-z0-9._-]*$"
    )]
    public required string Dataset { get; init; }

    [Key(
        "The files to import. They must be on the silo, in a folder listed in Gateway:ImportRoots. The last path segment may contain *, as in inbox/*.csv."
    )]
    [Text("a path", 1_000)]
    [Count(1, 100)]
    public required IReadOnlyList<string> Files { get; init; }

    [Key("Append the rows to the existing ones instead of replacing them.")]
    public bool Append { get; init; } = true;

    [Key(
        "The encoding of the files that are not UTF-8, such as windows-1252.",
        Unset = "the dataset's setting"
    )]
    [Text("the name of an encoding", 50)]
    public string? Encoding { get; init; }

    [Key("Column types to use instead of the inferred types.", Unset = "inferred")]
    [Count(1, 2_000, Keys = "column names")]
    public IReadOnlyDictionary<string, ColumnKind> Columns { get; init; } =
        new Dictionary<string, ColumnKind>();

    [Key(
        "The column for a split by time. The earliest rows are used for training, and later rows for validation and testing.",
        Unset = "the dataset's setting"
    )]
    [Text("a column name", 200)]
    public string? Time { get; init; }

    [Key(
        "A column that identifies an entity, such as a customer. All rows of an entity stay in one split.",
        Unset = "the dataset's setting"
    )]
    [Text("a column name", 200)]
    public string? Group { get; init; }

    [Key(
        "What to do with each column that holds personal data. The choice also applies to later imports into the dataset.",
        Unset = "the dataset's setting"
    )]
    [Count(1, 2_000, Keys = "column names")]
    public IReadOnlyDictionary<string, PersonalDataAction> PersonalColumns { get; init; } =
        new Dictionary<string, PersonalDataAction>();

    /// <summary>Returns the split policy to import with; null leaves it to the importer.</summary>
    /// <param name="current">The policy of the dataset's latest version, if there is one.</param>
    public SplitPolicy? SplitsAfter(SplitPolicy? current)
    {
        var time = Time ?? current?.Time;
        var group = Group ?? current?.Group;
        if (time is null && group is null)
            return null;
        return (time, group) == (current?.Time, current?.Group)
            ? current
            : new SplitPolicy { Time = time, Group = group };
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() => [ResourceUse.Store(ResourceKind.Dataset, Dataset)];
}
