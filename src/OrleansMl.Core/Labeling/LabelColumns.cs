using OrleansMl.Contracts.Labeling.Manual;

namespace OrleansMl.Core.Labeling;

/// <summary>The columns of a file of labels.</summary>
public static class LabelColumns
{
    /// <summary>The row's ID.</summary>
    public const string Row = "row_id";

    /// <summary>The class.</summary>
    public const string Label = "label";

    /// <summary>The person.</summary>
    public const string Annotator = "annotator";

    /// <summary>A <see cref="LabelAction"/>, in lower case.</summary>
    public const string Action = "label_action";

    /// <summary>Precedes an ID in files, because a spreadsheet would turn an ID such as 1234567890e12345 into a number.</summary>
    public const string RowPrefix = "row-";

    /// <summary>Returns the header of a dataset's column, which must differ from the file's own columns.</summary>
    public static string HeaderOf(string column) =>
        column is Row or Label or Annotator or Action ? $"data.{column}" : column;
}
