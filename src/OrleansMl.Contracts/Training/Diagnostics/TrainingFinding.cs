namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>A fault that the diagnostics found in a training run, such as dead units.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingFinding")]
public sealed record TrainingFinding
{
    /// <summary>The kind of fault; see <see cref="TrainingFindingCodes"/>.</summary>
    [Id(0)]
    public required string Code { get; init; }

    /// <summary>A one-sentence description of the fault.</summary>
    [Id(1)]
    public required string Message { get; init; }

    /// <summary>The measurement that shows the fault.</summary>
    [Id(2)]
    public required string Figure { get; init; }

    /// <summary>Advice on what to change to fix the fault.</summary>
    [Id(3)]
    public required string Advice { get; init; }

    /// <summary>Returns the fault, the measurement and the advice as one paragraph.</summary>
    public override string ToString() => $"{Message.TrimEnd('.')} ({Figure}). {Advice}";
}
