namespace OrleansMl.Contracts.Trust;

/// <summary>The changes that can be made to a project.</summary>
public enum ProjectChangeKind
{
    /// <summary>Creates the project.</summary>
    Create,

    /// <summary>Replaces its quotas.</summary>
    SetQuotas,

    /// <summary>Shares one of its resources.</summary>
    Share,

    /// <summary>Revokes a share.</summary>
    Unshare,

    /// <summary>Deletes the project.</summary>
    Delete,
}
