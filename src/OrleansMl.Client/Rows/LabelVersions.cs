using System.Text.RegularExpressions;
using static System.FormattableString;

namespace OrleansMl.Client.Rows;

/// <summary>
/// Gives each later version of a label its own column, such as <c>Late_v2</c>. To the cluster, a new meaning is then another label, and
/// no dataset, comparison or report can mix the two.
/// </summary>
internal static partial class LabelVersions
{
    /// <summary>Returns the label with the column of one version.</summary>
    public static RowMember At(this RowMember label, int version) =>
        label with
        {
            Column = version == 1 ? label.Column : Invariant($"{label.Column}_v{version}"),
            LabelVersion = version,
        };

    /// <summary>Checks whether a column holds exactly this label.</summary>
    public static bool HasColumn(this RowMember label, string column) =>
        label.LabelVersion > 1 ? label.Column == column : RowType.Find([label], column) is not null;

    /// <summary>Checks whether the predictions for a column can be returned for this label.</summary>
    public static bool Accepts(this RowMember label, string column) =>
        label.HasColumn(column)
        || (label.LabelVersion is null && label.HasColumn(Suffix.Replace(column, "")));

    /// <summary>Returns the label's column without its version.</summary>
    public static string FirstColumn(this RowMember label) =>
        label.LabelVersion > 1 ? Suffix.Replace(label.Column, "") : label.Column;

    [GeneratedRegex("_v[0-9]+$", RegexOptions.CultureInvariant)]
    private static partial Regex Suffix { get; }
}
