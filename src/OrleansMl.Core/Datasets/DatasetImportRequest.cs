using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Queries;
using OrleansMl.Core.Datasets.Splitting.Repeats;

namespace OrleansMl.Core.Datasets;

public sealed record DatasetImportRequest
{
    /// <summary>The dataset's name, for messages.</summary>
    public required string Name { get; init; }

    /// <summary><c>idx</c>, <c>csv</c>, <c>xlsx</c>, <c>json</c> or <c>parquet</c>; null to detect from file names and leading bytes.</summary>
    public string? Format { get; init; }

    /// <summary>The source files with their original names.</summary>
    public required IReadOnlyList<DatasetSourceFile> Files { get; init; }

    public SplitPolicy Splits { get; init; } = new();

    public RepeatHandling Repeats { get; init; }

    /// <summary>Per-column overrides of the inferred kinds.</summary>
    public IReadOnlyDictionary<string, ColumnKind> ColumnKinds { get; init; } =
        new Dictionary<string, ColumnKind>();

    /// <summary>The caller's parsing options.</summary>
    public TableOptions Table { get; init; } = new();

    /// <inheritdoc cref="ImportSpec.DatasetEncoding"/>
    public string? DatasetEncoding { get; init; }

    /// <summary>The version to append to. Its schema must be compatible, and its rows are included in the statistics.</summary>
    public DatasetManifest? AppendTo { get; init; }

    /// <summary>Class names for an integer label column of an IDX import, by number; empty keeps the numbers.</summary>
    public IReadOnlyList<string> ClassNames { get; init; } = [];

    /// <summary>What to do with personal data.</summary>
    public PersonalDataPlan PersonalData { get; init; } = new();

    /// <summary>Whether unreadable or missing image files cause a warning instead of an error.</summary>
    public bool SkipBadImages { get; init; }

    /// <summary>Creates the filter that keeps erased values out of rows with some columns; null if nothing was erased.</summary>
    [JsonIgnore]
    public Func<IReadOnlyList<DatasetColumn>, IRowFilter>? CreateFilter { get; init; }

    /// <summary>Replaces the files.</summary>
    [JsonIgnore]
    public IQueryRows? Rows { get; init; }

    /// <summary>Reads many files in parts; with null, they are read in one pass.</summary>
    [JsonIgnore]
    public IImportParts? Parts { get; init; }

    /// <summary>Whether finding no rows returns a result without shards instead of an error.</summary>
    public bool AllowsEmpty { get; init; }
}
