using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Reads a dataset's values as a task's encoder takes them.</summary>
public static class TaskValues
{
    /// <summary>Returns a text, a number or a boolean as a string; null if it is missing.</summary>
    public static string? Of(ColumnBatch column, int row) =>
        column switch
        {
            { Texts: { } texts } => texts[row],
            { Missing: { } missing } when missing[row] => null,
            { Booleans: { } flags } => flags[row] ? "true" : "false",
            { Integers: { } integers } => integers[row].ToString(CultureInfo.InvariantCulture),
            { Numbers: { } numbers } when !double.IsNaN(numbers[row]) => numbers[row]
                .ToString(CultureInfo.InvariantCulture),
            _ => null,
        };

    /// <summary>Returns whether a task can read one of its columns from a dataset.</summary>
    public static bool CanRead(TokenEncoding encoding, DatasetColumn column) =>
        encoding is { Type: TokenEncoding.RerankingType, Columns: [_, _, var relevance] }
        && column.Name == relevance
            ? column.Kind is ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean
            : column.Kind is ColumnKind.Text;
}
