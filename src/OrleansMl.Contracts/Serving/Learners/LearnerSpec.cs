namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The settings of a learner, which learns for each key of a topic either a correction to a shared model or what is normal.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LearnerSpec")]
public sealed record LearnerSpec
{
    /// <summary>The events and their key.</summary>
    [Id(0)]
    public required LearnerSource Online { get; init; }

    /// <summary>The shared model, which must predict a number or one of two classes. Set either this or <see cref="Anomalies"/>.</summary>
    [Id(1)]
    public string? Model { get; init; }

    /// <summary>A version number, an alias or <c>latest</c>. Empty means the <c>champion</c>, or else the latest version.</summary>
    [Id(2)]
    public string Version { get; init; } = "";

    /// <summary>The field of an event that holds the actual value. Default: the column that the model predicts.</summary>
    [Id(3)]
    public string? Target { get; init; }

    /// <summary>Detects anomalies instead of correcting a model.</summary>
    [Id(4)]
    public AnomalySettings? Anomalies { get; init; }

    /// <summary>For a number, <c>identity</c> adds corrections and <c>log</c> multiplies by them. Default: <c>log</c> if the learner starts on a Poisson or Tweedie loss.</summary>
    [Id(5)]
    public string? Link { get; init; }
}
