namespace OrleansMl.Contracts.Work;

/// <summary>The resources that a task needs in order to start.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkNeeds")]
public sealed record WorkNeeds
{
    /// <summary><c>cpu</c>, <c>cuda</c> or <c>auto</c> for the compute slots of training silos; null for the slots dedicated to the task's kind.</summary>
    [Id(0)]
    public string? Accelerator { get; init; }

    /// <summary>Labels that the silo must have, with these values.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The number of slots needed simultaneously, all on one silo.</summary>
    [Id(2)]
    public int Slots { get; init; } = 1;

    /// <summary>The only silo that has the task's resources, such as files; null for any silo.</summary>
    [Id(3)]
    public string? Silo { get; init; }

    /// <summary>The preferred silo, which has most of the task's resources. Any other silo may be used instead.</summary>
    [Id(4)]
    public string? NearSilo { get; init; }
}
