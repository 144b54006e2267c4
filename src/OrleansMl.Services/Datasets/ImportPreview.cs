using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Effects;
using OrleansMl.Core.Browsing;

namespace OrleansMl.Services.Datasets;

/// <summary>What an import would store. For a private dataset, only the schema is filled in.</summary>
/// <param name="Existing">The dataset as it is now; null if it does not exist.</param>
public sealed record ImportPreview(IReadOnlyList<DatasetColumn> Schema, DatasetSnapshot? Existing)
{
    /// <summary>The number of rows in the files.</summary>
    public long Rows { get; init; }

    /// <summary>The statistics of the resulting version, which includes the rows that it is appended to.</summary>
    public IReadOnlyList<SplitStatistics> Statistics { get; init; } = [];

    /// <summary>The encoding and separator of a text file.</summary>
    public TableOptions? Layout { get; init; }

    /// <summary>The notes and warnings that the import would report.</summary>
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The columns that look like personal data or would be treated as such.</summary>
    public IReadOnlyList<PersonalColumn> PersonalData { get; init; } = [];

    /// <summary>The result of validation; null if the dataset has no expectations.</summary>
    public DatasetVerdict? Verdict { get; init; }

    /// <summary>The first rows as they would be stored, with all columns.</summary>
    public IReadOnlyList<ShownRow> FirstRows { get; init; } = [];

    /// <summary>How the import would affect the dataset's dependents.</summary>
    public IReadOnlyList<ChangeEffect> Effects { get; init; } = [];
}
