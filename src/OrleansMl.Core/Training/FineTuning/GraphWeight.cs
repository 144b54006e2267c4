using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>An array of an imported graph that a run changes.</summary>
/// <param name="Name">The name of its initializer.</param>
/// <param name="Path">Its place in the module hierarchy, by which learning rate multipliers select it.</param>
public sealed record GraphWeight(string Name, string Path, IReadOnlyList<long> Shape)
{
    /// <summary>Whether it belongs to the final layer.</summary>
    public bool IsHead { get; init; }

    /// <summary>Whether it is a running statistic of batch normalization, which the optimizer leaves alone.</summary>
    public bool IsStatistic { get; init; }

    /// <summary>Returns it as an array of a model's state.</summary>
    public ParameterSpec ToSpec() => new(Name, Shape, Trained: !IsStatistic);
}
