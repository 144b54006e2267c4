using Microsoft.Win32.SafeHandles;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Screening;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Updates;

/// <summary>The format and weighting of a round's updates, built once per silo from the round's brief. Immutable.</summary>
internal sealed class RoundForm
{
    public RoundForm(RoundBrief brief)
    {
        Brief = brief;
        Layout = brief.Plan.Plan.Measure is { } measure
            ? UpdateLayout.Of([
                new ParameterSpec(DeviceMeasurement.Tensor, [measure.Length], Trained: true),
            ])
            : LayoutOf(brief.Plan.Plan.Model);
        Codec = UpdateCodecs.Create(brief.Plan.Plan.Update);
        Strategy = ServerStrategies.Create(brief.Spec.Strategy, brief.Spec.Work);
        Screen = new UpdateScreen(brief.Spec.Screening);
        OneByOne = RobustRules.Create(brief.Spec.Aggregation) is not null;
    }

    public RoundBrief Brief { get; }

    public RoundPlan Plan => Brief.Plan;

    /// <summary>The shared tensors, or a measurement's sums.</summary>
    public UpdateLayout Layout { get; }

    /// <summary>The number of models that the round trains.</summary>
    public int Clusters => Plan.Plan.Clusters;

    /// <summary>The shared tensors of a single model, without cluster prefixes.</summary>
    public UpdateLayout ModelLayout => ClusterTensors.One(Layout, Clusters);

    /// <summary>
    /// Whether the server can see which model an update changes, and so average each model over its own devices. If masks or noise hide that,
    /// the mean is over all devices.
    /// </summary>
    public bool SeesClusters => Clusters > 1 && Brief.Spec is { Secure: null, Privacy: null };

    public IUpdateCodec Codec { get; }

    /// <summary>Determines the updates' weights.</summary>
    public IServerStrategy Strategy { get; }

    public UpdateScreen Screen { get; }

    /// <summary>The server-side clipping norm, or 0 for none. Under local DP, devices clip before adding noise, so their longer noised updates are not clipped again.</summary>
    public double ClipNorm => Brief.Spec.Privacy is { Type: PrivacyKind.Local } ? 0 : Plan.ClipNorm;

    /// <summary>Whether the aggregation rule needs individual updates, in which case leaves compute no sums.</summary>
    public bool OneByOne { get; }

    public static UpdateLayout LayoutOf(DevicePlanModel model) =>
        UpdateLayout.Of([
            .. model.Tensors.Select(static t => new ParameterSpec(t.Name, t.Shape, Trained: true)),
        ]);

    /// <summary>Computes an update's weight. With differential privacy all weights are equal, so that sensitivity does not depend on device-reported values.</summary>
    /// <param name="baseRound">The round whose weights the update was trained from.</param>
    /// <exception cref="InvalidDataException">The update's metadata is invalid.</exception>
    public Contribution Weigh(UpdateMetadata metadata, int baseRound) =>
        Brief.Spec.Privacy is null
            ? Strategy.Weigh(metadata, Plan.Round - baseRound)
            : new Contribution(1, A: 1);

    /// <summary>Opens an update in memory.</summary>
    /// <exception cref="InvalidDataException">The update does not match the plan.</exception>
    public UpdateFile Open(ReadOnlyMemory<byte> content) =>
        UpdateFile.Open(content, Layout, Codec, Strategy.Sums);

    /// <summary>Opens an update on disk and takes ownership of the handle.</summary>
    /// <exception cref="InvalidDataException">The update does not match the plan.</exception>
    public UpdateFile Open(SafeFileHandle file) =>
        UpdateFile.Open(file, Layout, Codec, Strategy.Sums);
}
