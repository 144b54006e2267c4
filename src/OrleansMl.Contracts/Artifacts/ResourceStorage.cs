namespace OrleansMl.Contracts.Artifacts;

/// <summary>The files of one resource. A file that several resources of a project share counts for only one of them.</summary>
public sealed record ResourceStorage
{
    /// <summary>The kind of resource, such as <c>dataset</c>, <c>model</c>, <c>report</c> or <c>run</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The resource's name; empty for the artifacts logged through MLflow, which are counted together.</summary>
    public required string Name { get; init; }

    /// <summary>The number of files.</summary>
    public long Files { get; init; }

    /// <summary>The size of the files, in bytes.</summary>
    public long Bytes { get; init; }
}
