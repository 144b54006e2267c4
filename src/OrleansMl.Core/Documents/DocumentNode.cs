namespace OrleansMl.Core.Documents;

/// <summary>A YAML node with its source position.</summary>
internal abstract record DocumentNode(int Line, int Column)
{
    /// <summary>The number of nodes in this subtree, including itself, with aliases expanded.</summary>
    public abstract long Size { get; }

    /// <summary>The nesting depth of mappings and lists.</summary>
    public abstract int Depth { get; }

    /// <summary>A description of the node for messages.</summary>
    public abstract string Kind { get; }
}
