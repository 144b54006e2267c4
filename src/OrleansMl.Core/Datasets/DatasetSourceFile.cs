using OrleansMl.Core.Datasets.Lakes;

namespace OrleansMl.Core.Datasets;

/// <summary>A file to import.</summary>
/// <param name="Name">The original file name, used in messages and to distinguish images from labels and training from test data.</param>
/// <param name="Path">The file's current path. An import also takes a folder of tables.</param>
public sealed record DatasetSourceFile(string Name, string Path)
{
    /// <summary>Rows of a text file that start before this line are skipped.</summary>
    public long FirstLine { get; init; }

    /// <summary>Whether the name is a path below a bucket's prefix, whose <c>name=value</c> folders are partition columns.</summary>
    public bool IsObjectKey { get; init; }

    /// <summary>Whether the name is a path below a local or uploaded folder, whose <c>name=value</c> folders are partition columns.</summary>
    public bool IsInFolder { get; init; }

    /// <summary>Null unless the file belongs to a Delta Lake table.</summary>
    public DeltaFileLayout? Delta { get; init; }

    /// <summary>The <see cref="Contracts.Datasets.Shards.RowRun.Source"/> of the file's rows; null unless they are synced.</summary>
    public string? Source { get; init; }

    /// <summary>The rows that the dataset has already, counted without deleted and erased rows.</summary>
    public RowSet? KnownRows { get; init; }

    /// <summary>The columns that must stay out, because their values in other files were skipped.</summary>
    public IReadOnlyCollection<string> SkippedColumns { get; init; } = [];

    /// <summary>For an archive of newly added images: the folders of the earlier images, each with a trailing slash.</summary>
    public IReadOnlyList<string> ImportedFolders { get; init; } = [];

    /// <summary>The names of the numbers with which the file tags its words; empty if the caller gave none.</summary>
    public IReadOnlyList<string> TagNames { get; init; } = [];
}
