using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Work;

/// <summary>Identifies a task to the pool and the slots by its grain's type and key. The text form is <c>type/id</c>.</summary>
/// <param name="Type">The grain's type.</param>
/// <param name="Id">The grain's key.</param>
[GenerateSerializer, Immutable]
[Alias("oml.WorkKey")]
[JsonConverter(typeof(ParsableJsonConverter<WorkKey>))]
public readonly record struct WorkKey(string Type, string Id) : IParsable<WorkKey>
{
    /// <summary>The type of training runs' grains.</summary>
    public const string RunType = "training-run";

    /// <summary>The type of the grains of registered task kinds.</summary>
    public const string TaskType = "work";

    public static WorkKey Of(TrainingRunId run) => new(RunType, run.Value);

    /// <summary>Returns the key of a slot's reported task; null if the slot is idle.</summary>
    public static WorkKey? Of(SlotReport slot)
    {
        ArgumentNullException.ThrowIfNull(slot);
        return slot.Run is { } run ? Of(run)
            : slot.Work is { } work ? Parse(work, null)
            : null;
    }

    /// <inheritdoc/>
    public static WorkKey Parse(string s, IFormatProvider? provider) =>
        TryParse(s, provider, out var key)
            ? key
            : throw new FormatException($"Expected a task's key as 'type/id', got '{s}'.");

    /// <inheritdoc/>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out WorkKey result
    )
    {
        if (s?.Split('/', 2) is [var type, var id])
        {
            result = new WorkKey(type, id);
            return true;
        }

        result = default;
        return false;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Type}/{Id}";
}
