namespace OrleansMl.Federated.Core.Devices;

public enum TokenVerdict
{
    Good = 0,

    /// <summary>The token is from another cluster, was altered, or was signed with a key that has been replaced.</summary>
    Unknown = 1,

    /// <summary>The token is authentic but has expired.</summary>
    Expired = 2,
}
