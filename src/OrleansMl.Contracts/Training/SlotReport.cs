namespace OrleansMl.Contracts.Training;

/// <summary>The state of a slot as reported by its silo.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SlotReport")]
public sealed record SlotReport
{
    /// <summary>Id: silo name, slash, device, for example <c>silo-1/cuda:0</c>.</summary>
    [Id(0)]
    public required string Slot { get; init; }

    /// <summary><c>cpu</c> or <c>cuda</c>.</summary>
    [Id(1)]
    public required string Accelerator { get; init; }

    /// <summary>The run whose attempt the slot is executing.</summary>
    [Id(2)]
    public TrainingRunId? Run { get; init; }

    /// <summary>The attempt's number; 0 when the slot is idle.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>The type and id of the slot's task if it is not a training run, such as <c>work/import-4f7k</c>.</summary>
    [Id(4)]
    public string? Work { get; init; }

    /// <summary>The reason why the slot's device is unavailable; null if it is available.</summary>
    [Id(5)]
    public string? Problem { get; init; }
}
