namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>The result of a simulated device's task.</summary>
public sealed record DeviceOutcome
{
    /// <summary>Whether the device abandoned the task.</summary>
    public bool DroppedOut { get; init; }

    /// <summary>Whether the cluster accepted the update.</summary>
    public bool Accepted { get; init; }

    /// <summary>The code with which the update was rejected.</summary>
    public string? Refusal { get; init; }

    /// <summary>The backdoor's success rate with the round's weights, if the device measured it.</summary>
    public double? Backdoor { get; init; }
}
