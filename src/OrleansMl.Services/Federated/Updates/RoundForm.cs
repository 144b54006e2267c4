using Microsoft.Win32.SafeHandles;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Federated.Rounds.Robust;
using OrleansMl.Core.Federated.Rounds.Screening;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>What a round's updates look like and how much they count: made once a silo of the round's brief. Immutable.</summary>
internal sealed class RoundForm
{
    /// <summary>Reads a brief.</summary>
    public RoundForm(RoundBrief brief)
    {
        Brief = brief;
        Layout = LayoutOf(brief.Plan.Plan.Model);
        Codec = UpdateCodecs.Create(brief.Plan.Plan.Update);
        Strategy = ServerStrategies.Create(brief.Spec.Strategy, brief.Spec.Work);
        Screen = new UpdateScreen(brief.Spec.Screening);
        OneByOne = RobustRules.Create(brief.Spec.Aggregation) is not null;
    }

    /// <summary>What it was made of.</summary>
    public RoundBrief Brief { get; }

    /// <summary>The round.</summary>
    public RoundPlan Plan => Brief.Plan;

    /// <summary>The shared tensors.</summary>
    public UpdateLayout Layout { get; }

    /// <summary>Models that the round trains side by side.</summary>
    public int Clusters => Plan.Plan.Clusters;

    /// <summary>The shared tensors of one of them, by their plain names.</summary>
    public UpdateLayout ModelLayout => ClusterTensors.One(Layout, Clusters);

    /// <summary>Whether the server sees which model an update changes: each then gets the mean of its own devices. Where masks or noise hide it, the mean is over all devices of the round.</summary>
    public bool SeesClusters => Clusters > 1 && Brief.Spec is { Secure: null, Privacy: null };

    /// <summary>Reads its updates.</summary>
    public IUpdateCodec Codec { get; }

    /// <summary>Weighs them.</summary>
    public IServerStrategy Strategy { get; }

    /// <summary>Judges them.</summary>
    public UpdateScreen Screen { get; }

    /// <summary>The norm to which the server scales updates down; 0: it doesn't. What devices clipped and then hid by noise of their own is longer by that noise, and stays as it is.</summary>
    public double ClipNorm => Brief.Spec.Privacy is { Type: PrivacyKind.Local } ? 0 : Plan.ClipNorm;

    /// <summary>Whether the rule needs the updates one by one: leaves make no sums.</summary>
    public bool OneByOne { get; }

    /// <summary>The layout that a plan's tensors have.</summary>
    public static UpdateLayout LayoutOf(DevicePlanModel model) =>
        UpdateLayout.Of([
            .. model.Tensors.Select(static t => new ParameterSpec(t.Name, t.Shape, Trained: true)),
        ]);

    /// <summary>How much an update counts. With differential privacy all count alike: what one device can change must not depend on what it says.</summary>
    /// <param name="facts">Of the update.</param>
    /// <param name="baseRound">The round whose weights it began with.</param>
    /// <exception cref="InvalidDataException">The facts can't be.</exception>
    public Contribution Weigh(UpdateFacts facts, int baseRound) =>
        Brief.Spec.Privacy is null
            ? Strategy.Weigh(facts, Plan.Round - baseRound)
            : new Contribution(1, A: 1);

    /// <summary>Opens an update in memory.</summary>
    /// <exception cref="InvalidDataException">It isn't what the plan asks for.</exception>
    public UpdateFile Open(ReadOnlyMemory<byte> content) =>
        UpdateFile.Open(content, Layout, Codec, Strategy.Sums);

    /// <summary>Opens an update on disk, which is closed with it.</summary>
    /// <exception cref="InvalidDataException">It isn't what the plan asks for.</exception>
    public UpdateFile Open(SafeFileHandle file) =>
        UpdateFile.Open(file, Layout, Codec, Strategy.Sums);
}
