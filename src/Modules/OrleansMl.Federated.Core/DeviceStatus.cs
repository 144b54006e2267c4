using System.ComponentModel;

namespace OrleansMl.Federated.Core;

[Description("Whether a device may take part.")]
public enum DeviceStatus
{
    Active = 0,

    /// <summary>Excluded after too many rejected updates, until an operator releases it.</summary>
    Quarantined = 1,

    /// <summary>Permanently excluded.</summary>
    Blocked = 2,

    /// <summary>The device's owner requested erasure.</summary>
    Deleted = 3,
}
