using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>Resolves splits specified by file names or a column.</summary>
internal static class GivenSplit
{
    /// <summary>Derives a file's split from its name if the policy is Given without a column; otherwise returns null.</summary>
    public static byte? OfFile(string name, SplitPolicy policy) =>
        policy.Kind == SplitKind.Given && policy.Column is null
            ? DatasetSplits.OfFileName(name) ?? throw Unknown(name)
            : null;

    public static InvalidInputException Unknown(string name) =>
        new(
            $"{name}: cannot determine the file's split. With predefined splits, the file name must contain 'train', 'validation' or 'test'. Alternatively, set splits.column to a column that specifies each row's split."
        );

    /// <summary>The split that a value of the split column names.</summary>
    public static byte OfValue(ReadOnlySpan<char> value, string column, long row) =>
        DatasetSplits.TryParse(value.Trim(), out var split)
            ? split
            : throw new InvalidInputException(
                Invariant(
                    $"Row {row + 1}, column '{column}': expected train, validation or test, got {(value.IsEmpty ? "no value" : $"'{value}'")}."
                )
            );

    /// <summary>Returns whether all images below <c>train/</c> are training rows. Otherwise, the policy takes the missing splits from them.</summary>
    public static bool KeepsTrainFolder(
        DatasetImportRequest request,
        IReadOnlyCollection<byte> folders
    ) =>
        request.Splits.Kind is SplitKind.Given
        || folders.Contains(DatasetSplits.Validation)
        || (request.AppendTo is not null && !folders.Contains(DatasetSplits.Test));
}
