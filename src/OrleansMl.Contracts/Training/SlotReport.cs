using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>The state of a compute slot, as reported by its silo.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SlotReport")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SlotReport
{
    /// <summary>The slot's ID, which consists of the silo's name, a slash and the device, for example <c>silo-1/cuda:0</c>.</summary>
    [Id(0)]
    public required string Slot { get; init; }

    /// <summary>The type of the slot's device: <c>cpu</c> or <c>cuda</c>.</summary>
    [Id(1)]
    public required string Accelerator { get; init; }

    /// <summary>The run whose attempt the slot is executing.</summary>
    [Id(2)]
    public TrainingRunId? Run { get; init; }

    /// <summary>The number of the attempt that the slot is executing, or 0 if the slot is idle.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>
    /// The type and ID of the task that the slot is executing, such as <c>work/import-4f7k</c>. The value is set only for tasks other than
    /// training runs.
    /// </summary>
    [Id(4)]
    public string? Work { get; init; }

    /// <summary>The reason why the slot's device is unavailable, or null if the device is available.</summary>
    [Id(5)]
    public string? Problem { get; init; }
}
