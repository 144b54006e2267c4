namespace OrleansMl.Contracts.Federated;

/// <summary>A request to simulate a federated job's devices on the cluster's compute slots.</summary>
public sealed record SimulationRequest
{
    /// <summary>The content of the simulation file, as YAML or JSON. Its examples must come from a dataset.</summary>
    public required string Simulation { get; init; }

    /// <summary>The content of the file that the simulation's key <c>job</c> names. Null if the simulation joins a <c>running</c> job.</summary>
    public string? Job { get; init; }

    /// <summary>An enrolment token of the job's project. It is required unless the caller has the Operate permission or registration is open.</summary>
    public string? EnrolmentToken { get; init; }

    /// <summary>A name for the devices, of up to 100 characters. A project's simulations with the same name use the same devices. Null registers new devices.</summary>
    public string? Fleet { get; init; }
}
