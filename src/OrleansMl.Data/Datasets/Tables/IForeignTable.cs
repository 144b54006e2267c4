namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A table in another format, exposed as CSV text.</summary>
internal interface IForeignTable
{
    /// <summary>The column names if the format defines them; null to detect them from the rows.</summary>
    IReadOnlyList<string>? Names { get; }

    /// <summary>Notes for the user about choices made and content skipped.</summary>
    IEnumerable<string> Notes { get; }

    /// <inheritdoc cref="IRowSource.SkippedColumns"/>
    IEnumerable<string> SkippedColumns => [];

    /// <summary>Returns whether the format itself says that a column holds lists of numbers.</summary>
    bool HoldsTensors(string column) => false;

    /// <summary>Returns whether a column holds lists of spans, whose offsets refer to the exact characters of another column.</summary>
    bool HoldsSpans(string column) => false;

    /// <summary>Returns whether a column's spans come from one tag per word.</summary>
    bool HoldsTaggedWords(string column) => false;

    /// <summary>Returns whether a column is text that the reader composed from lists or objects.</summary>
    bool IsDerived(string column) => false;

    /// <summary>Opens the text from the start. The caller disposes it.</summary>
    RecordText Read();
}
