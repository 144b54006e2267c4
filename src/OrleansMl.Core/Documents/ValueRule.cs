using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Parses and validates a key's value.</summary>
internal abstract class ValueRule
{
    /// <summary>The phrase that follows "expected" in errors, such as <c>an integer from 1 to 10,000</c>.</summary>
    public abstract string Expected { get; }

    /// <summary>The description of allowed values in reference tables.</summary>
    public virtual string Summary => Expected;

    /// <summary>The nested mapping that gets its own reference table and the suffix it adds to the key's path, or null if there is none.</summary>
    public virtual (string Suffix, MappingRule Rule)? Below => null;

    /// <summary>Parses a long, double, bool, string, list or mapping instance. Returns null after reporting errors.</summary>
    public abstract object? Read(DocumentNode node, string path, DocumentParseContext reading);

    public abstract JsonObject ToJsonSchema();

    /// <summary>Reports that something else was expected.</summary>
    protected object? Mismatch(
        DocumentNode node,
        string path,
        DocumentParseContext reading,
        string hint = "."
    )
    {
        reading.Report(node, path, $"expected {Expected}, got {node.Kind}{hint}");
        return null;
    }
}
