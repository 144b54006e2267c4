namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>How a file of labels is imported.</summary>
/// <param name="File">The file's name, for messages.</param>
/// <param name="Caller">The person who imports the file. The labels are attributed to this person unless the file names an annotator.</param>
public sealed record LabelImportOptions(string File, string Caller)
{
    /// <summary>The column that holds the labels. If null, the import looks for a column with a common name, such as <c>label</c>.</summary>
    public string? Column { get; init; }

    /// <summary>Whether to skip and count labels whose row is not in the dataset. If false, such a label fails the import.</summary>
    public bool SkipsUnknownRows { get; init; }

    /// <summary>Whether the caller may change labels under other people's names.</summary>
    public bool MayImpersonate { get; init; }

    /// <summary>The idempotency key.</summary>
    public string? CommandId { get; init; }
}
