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

    /// <summary>The training plan; <see cref="DevicePlan.Work"/> specifies how to train.</summary>
    public required DevicePlan Plan { get; init; }

    /// <summary>The model's weights, which training changes in place. With several models, the weights of the chosen one.</summary>
    public required DeviceWeights Weights
    {
        get => _weights;
        init => _weights = value;
    }

    /// <summary>
    /// The initial weights, in the order of <see cref="DeviceWeights.Values"/>. For FedProx, add μ·(w − base) to the gradient, where μ
    /// is <c>Plan.Work.Proximal</c>.
    /// </summary>
    public required ReadOnlyMemory<float> Base
    {
        get => _base;
        init => _base = value;
    }

    /// <summary>
    /// SCAFFOLD's correction c − cᵢ, to add to each step's gradient, in the order of <see cref="DeviceWeights.Values"/>; empty: none.
    /// </summary>
    public ReadOnlyMemory<float> Correction { get; init; }

    /// <summary>The time from the check-in to the round's deadline, as measured by the server. The round may end earlier.</summary>
    public required TimeSpan Remaining { get; init; }

    /// <summary>The job's models as received; do not modify them. If there are several, call <see cref="Choose(int)"/> before training.</summary>
    public IReadOnlyList<DeviceWeights> Models
    {
        get => _models ?? [Weights];
        init => _models = value;
    }

    /// <summary>The index in <see cref="Models"/> of the model being trained; null: there are several and none is chosen yet.</summary>
    public int? Chosen { get; private set; }

    /// <summary>Selects the model to train; <see cref="Weights"/> and <see cref="Base"/> then refer to it.</summary>
    /// <param name="model">The index in <see cref="Models"/> of the model with the lowest mean loss on the device's examples.</param>
    /// <exception cref="ArgumentOutOfRangeException">No model has this index.</exception>
    public void Choose(int model)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(model);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(model, Models.Count);
        Chosen = model;
        if (Models.Count == 1)
            return;
        // The models stay as they came: a choice may be taken back.
        _base = Models[model].Values;
        _weights = new DeviceWeights(Models[model].Layout, [.. Models[model].Values]);
    }

    /// <summary>Selects the model with the lowest loss.</summary>
    /// <param name="loss">The mean loss of a model on the device's examples.</param>
    /// <returns>Its index in <see cref="Models"/>.</returns>
    public int Choose(Func<DeviceWeights, double> loss)
    {
        ArgumentNullException.ThrowIfNull(loss);
        var (best, least) = (0, double.PositiveInfinity);
        for (var model = 0; model < Models.Count; model++)
            // A loss that is no number is never the lowest.
            if (loss(Models[model]) is var found && found < least)
                (best, least) = (model, found);
        Choose(best);
        return best;
    }
}
