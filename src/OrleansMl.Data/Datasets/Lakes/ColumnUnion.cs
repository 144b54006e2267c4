using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>
/// Lets the files of a folder differ in columns that were added over time. One file must have all columns, because otherwise the folder
/// more likely holds different tables, or a column was renamed.
/// </summary>
internal static class ColumnUnion
{
    /// <summary>The reason for leaving out one of <see cref="DatasetSourceFile.SkippedColumns"/>.</summary>
    public const string SkippedElsewhere = "its values in other files could not be read";

    /// <summary>Returns the position of the file whose columns are the table's.</summary>
    public static int FindWidest(
        IReadOnlyList<DatasetSourceFile> files,
        IEnumerable<int> columns
    ) => Applies(files) ? columns.Index().MaxBy(file => file.Item).Index : 0;

    public static bool Applies(IReadOnlyList<DatasetSourceFile> files) =>
        files[0] is { IsObjectKey: true } or { IsInFolder: true };

    public static string Describe(string column, IReadOnlyList<DatasetSourceFile> lacking) =>
        $"warning: '{column}' has missing values for the rows of {Plurals.Count(lacking.Count, "file")} without this column, such as {lacking[0].Name}";
}
