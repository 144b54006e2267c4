namespace OrleansMl.Core.Labeling.Manual;

/// <summary>How a file of labels is imported.</summary>
/// <param name="File">The file's name, for messages.</param>
/// <param name="Caller">The person who imports it, and whose labels they are unless the file names others.</param>
public sealed record LabelImportOptions(string File, string Caller)
{
    /// <summary>The column that holds the labels; null to look for the usual names.</summary>
    public string? Column { get; init; }

    /// <summary>Whether lines for unknown rows are counted and left out, instead of failing the import.</summary>
    public bool SkipsUnknownRows { get; init; }

    /// <summary>Whether the caller may change labels under other people's names.</summary>
    public bool MayImpersonate { get; init; }

    /// <summary>The idempotency key.</summary>
    public string? CommandId { get; init; }
}
