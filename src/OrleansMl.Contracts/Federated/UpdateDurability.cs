namespace OrleansMl.Contracts.Federated;

/// <summary>When an accepted update is durable.</summary>
public enum UpdateDurability
{
    /// <summary>Before the response to the device, in one transaction with other updates that arrived in the meantime.</summary>
    Group = 0,

    /// <summary>Before the response to the device, in a separate transaction.</summary>
    Each = 1,

    /// <summary>At the end of the round. A silo that fails loses the updates that it accepted in the open round.</summary>
    Memory = 2,
}
