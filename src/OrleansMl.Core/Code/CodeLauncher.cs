namespace OrleansMl.Core.Code;

/// <summary>How a silo isolates the code that it runs.</summary>
public enum CodeLauncher
{
    /// <summary>A plain process of the silo's user.</summary>
    None,

    /// <summary>A bubblewrap sandbox that sees only system folders, its environment and its own files.</summary>
    Bubblewrap,

    /// <summary>A Podman container.</summary>
    Podman,

    /// <summary>A Docker container.</summary>
    Docker,
}
