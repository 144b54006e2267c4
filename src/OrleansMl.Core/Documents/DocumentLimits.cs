namespace OrleansMl.Core.Documents;

/// <summary>Size limits that reject oversized documents before they consume memory and time.</summary>
public record DocumentLimits
{
    /// <summary>The maximum size in UTF-8 bytes. Default 1 MiB.</summary>
    public int MaxDocumentBytes { get; init; } = 1024 * 1024;

    /// <summary>Deepest nesting of mappings and lists. Real documents need 6. Default 32.</summary>
    public int MaxDepth { get; init; } = 32;

    /// <summary>The maximum node count with aliases fully expanded, which bounds nested alias expansion. Default 100,000.</summary>
    public int MaxNodes { get; init; } = 100_000;

    /// <summary>The maximum number of errors listed; a note indicates if there are more. Default 50.</summary>
    public int MaxErrors { get; init; } = 50;

    /// <summary>Returns whether a text is one YAML document within these limits.</summary>
    public bool Admit(string yaml) =>
        DocumentReader.Read(yaml, this, new DocumentParseContext(this)) is not null;
}
