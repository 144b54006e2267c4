namespace OrleansMl.Core.Security;

/// <summary>What a task or definition does with a resource.</summary>
public enum ResourceAccess
{
    /// <summary>Reads the resource, or calls the model.</summary>
    Read,

    /// <summary>Reads what a share does not include, such as a model's alerts.</summary>
    ReadPrivate,

    /// <summary>Changes the resource.</summary>
    Change,

    /// <summary>Adds a version, which counts toward the project's storage quota.</summary>
    Store,
}
