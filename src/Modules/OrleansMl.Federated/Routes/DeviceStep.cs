namespace OrleansMl.Federated.Routes;

/// <summary>A device's progress through a round.</summary>
internal enum DeviceStep
{
    /// <summary>The device received its task.</summary>
    Task,

    /// <summary>The device requested the weights. Skipped if it already has them.</summary>
    Weights,

    /// <summary>The device's update was fully received.</summary>
    Sent,

    /// <summary>The device's update was accepted.</summary>
    Update,
}
