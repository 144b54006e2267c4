using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>A device's training task in a round.</summary>
/// <example>
/// In a job with several models, a device trains the one that fits its examples best:
/// <code>
/// if (task.Models.Count > 1)
/// task.Choose(weights => MeanLoss(weights, examples));
/// </code>
/// </example>
public sealed class LocalTask
{
    private DeviceWeights _weights = null!;
    private ReadOnlyMemory<float> _base;
    private readonly IReadOnlyList<DeviceWeights>? _models;

    /// <summary>The job.</summary>
    public required string Job { get; init; }

    /// <summary>The round.</summary>
    public required int Round { get; init; }

    /// <summary>The training plan, whose <see cref="DevicePlan.Work"/> property specifies how to train.</summary>
    public required DevicePlan Plan { get; init; }

    /// <summary>
    /// The model's weights. Your training code updates them in place. If the job has several models, the property holds the weights of the
    /// chosen model.
    /// </summary>
    public required DeviceWeights Weights
    {
        get => _weights;
        init => _weights = value;
    }

    /// <summary>
    /// The weights at the start of the round, with the same layout as <see cref="DeviceWeights.Values"/>. For FedProx, add μ·(current weights − starting weights) to the gradient, where μ is <c>Plan.Work.Proximal</c>.
    /// </summary>
    public required ReadOnlyMemory<float> Base
    {
        get => _base;
        init => _base = value;
    }

    /// <summary>
    /// The drift correction of the SCAFFOLD algorithm (c − cᵢ), which training must add to each step's gradient. The array has the same
    /// layout as <see cref="DeviceWeights.Values"/>. It is empty if no correction applies.
    /// </summary>
    public ReadOnlyMemory<float> Correction { get; init; }

    /// <summary>
    /// The time left until the round's deadline. The server measured this time when the device checked in. The round may end earlier.
    /// </summary>
    public required TimeSpan Remaining { get; init; }

    /// <summary>
    /// The job's models as the device received them. Do not modify these weights. If the job has several models, call
    /// <see cref="Choose(int)"/> before training.
    /// </summary>
    public IReadOnlyList<DeviceWeights> Models
    {
        get => _models ?? [Weights];
        init => _models = value;
    }

    /// <summary>
    /// The index in <see cref="Models"/> of the model being trained. In a job with several models, the index is null until you choose one.
    /// </summary>
    public int? Chosen { get; private set; }

    /// <summary>The tensors that hold running statistics. They have no gradient, and so no control variate.</summary>
    internal IReadOnlyList<string> Statistics { get; set; } = [];

    /// <summary>In an evaluation round, the weights of the compared version; otherwise null.</summary>
    internal DeviceWeights? Compared { get; set; }

    /// <summary>Selects the model to train, so that <see cref="Weights"/> and <see cref="Base"/> refer to that model.</summary>
    /// <param name="model">An index into <see cref="Models"/>. Choose the model with the lowest mean loss on the device's examples.</param>
    /// <exception cref="ArgumentOutOfRangeException">No model has this index.</exception>
    public void Choose(int model)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(model);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(model, Models.Count);
        Chosen = model;
        if (Models.Count == 1)
            return;
        // Leave the received models unmodified, since the choice may change.
        _base = Models[model].Values;
        _weights = new DeviceWeights(Models[model].Layout, [.. Models[model].Values]);
    }

    /// <summary>Selects the model with the lowest loss.</summary>
    /// <param name="loss">A function that computes a model's mean loss on the device's examples.</param>
    /// <returns>The selected model's index in <see cref="Models"/>.</returns>
    public int Choose(Func<DeviceWeights, double> loss)
    {
        ArgumentNullException.ThrowIfNull(loss);
        var best = 0;
        var least = double.PositiveInfinity;
        for (var model = 0; model < Models.Count; model++)
            // A NaN loss is never the lowest.
            if (loss(Models[model]) is var found && found < least)
            {
                best = model;
                least = found;
            }
        Choose(best);
        return best;
    }
}
