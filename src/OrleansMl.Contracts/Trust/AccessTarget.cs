namespace OrleansMl.Contracts.Trust;

/// <summary>How an operation's project is determined.</summary>
public enum AccessTarget
{
    /// <summary>The operation concerns the whole cluster. Once projects exist, it needs its permission in all of them.</summary>
    Cluster,

    /// <summary>A route value or the grain's key names one resource, which is checked before the operation runs.</summary>
    Resource,

    /// <summary>The operation finds the resources in its arguments and checks each of them.</summary>
    Checked,

    /// <summary>The result includes only what the caller's projects may see.</summary>
    Filtered,
}
