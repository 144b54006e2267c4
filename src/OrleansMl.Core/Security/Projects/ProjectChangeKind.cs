namespace OrleansMl.Core.Security.Projects;

/// <summary>The changes that can be made to a project.</summary>
public enum ProjectChangeKind
{
    /// <summary>Creates the project.</summary>
    Create,

    /// <summary>Replaces the project's quotas.</summary>
    SetQuotas,

    /// <summary>Shares one of the project's resources with another project.</summary>
    Share,

    /// <summary>Stops sharing one of the project's resources with another project.</summary>
    Unshare,

    /// <summary>Deletes the project.</summary>
    Delete,
}
