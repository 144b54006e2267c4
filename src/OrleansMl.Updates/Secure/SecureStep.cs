namespace OrleansMl.Updates.Secure;

/// <summary>The steps of secure aggregation, in order. A device may drop out before or after any step.</summary>
public enum SecureStep
{
    /// <summary>Devices advertise their public keys.</summary>
    Keys,

    /// <summary>Devices send encrypted shares of their secrets for their neighbors.</summary>
    Shares,

    /// <summary>Devices send their masked updates through the ledger.</summary>
    Update,

    /// <summary>Active mode only: devices sign the set of devices whose updates arrived.</summary>
    Consistency,

    /// <summary>Devices send the shares needed to remove the masks.</summary>
    Unmask,
}
