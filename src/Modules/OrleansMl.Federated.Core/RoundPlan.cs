using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Core;

/// <summary>A round's immutable plan, persisted with the job's state when the round opens.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundPlan")]
public sealed record RoundPlan
{
    [Id(0)]
    public required string Job { get; init; }

    /// <summary>The round number, starting at 1.</summary>
    [Id(1)]
    public required int Round { get; init; }

    /// <summary>The instructions for the round's devices.</summary>
    [Id(2)]
    public required DevicePlan Plan { get; init; }

    /// <summary>The round's initial weights, as safetensors.</summary>
    [Id(3)]
    public required ArtifactId Base { get; init; }

    /// <summary>The size of the initial weights file.</summary>
    [Id(4)]
    public required long BaseBytes { get; init; }

    /// <summary>The shared tensors: names, shapes, order; JSON.</summary>
    [Id(5)]
    public required ArtifactId Layout { get; init; }

    /// <summary>The number of leaf grains that receive updates, at least 1. Leaves are numbered from 0.</summary>
    [Id(6)]
    public required int Leaves { get; init; }

    /// <summary>The number of updates that completes the round.</summary>
    [Id(7)]
    public required int Size { get; init; }

    /// <summary>The number of devices that may receive the task: <see cref="Size"/> plus expected dropouts.</summary>
    [Id(8)]
    public required int Target { get; init; }

    /// <summary>The minimum number of updates for success.</summary>
    [Id(9)]
    public required int Quorum { get; init; }

    [Id(10)]
    public required DateTimeOffset OpenedAt { get; init; }

    [Id(11)]
    public required DateTimeOffset Deadline { get; init; }

    /// <summary>Sums are in units of 2^−ScaleBits.</summary>
    [Id(12)]
    public int ScaleBits { get; init; }

    /// <summary>The L2 norm to which updates are clipped. 0 disables clipping.</summary>
    [Id(13)]
    public double ClipNorm { get; init; }

    /// <summary>The seed for cohort sampling.</summary>
    [Id(14)]
    public long CohortSeed { get; init; }

    /// <summary>When an accepted update is durable.</summary>
    [Id(15)]
    public UpdateDurability Durability { get; init; }

    /// <summary>Earlier rounds' weights that are still stored. Devices that hold one need only a delta.</summary>
    [Id(16)]
    public IReadOnlyList<ArtifactId> Earlier { get; init; } = [];

    /// <summary>The devices that may take part, if the job holds some out; otherwise null.</summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DeviceGroup? Group { get; init; }

    /// <summary>Whether the round evaluates the model without its new inputs, which <see cref="Base"/> then ignores, against its start.</summary>
    [Id(31)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWithoutNew { get; init; }

    /// <summary>Returns the response to a check-in that got a place in this round.</summary>
    public CheckInResponse ToTask(string task, long device, DateTimeOffset now) =>
        new()
        {
            Task = task,
            Job = Job,
            Round = Round,
            Plan = Plan,
            Group = Plan.Secure is null ? null : SecureStepNames.GroupOf(this, device),
            Base = new BaseWeights { Sha256 = Base, Bytes = BaseBytes },
            Deadline = Deadline,
            RemainingSeconds = Math.Max(0, (Deadline - now).TotalSeconds),
        };
}
