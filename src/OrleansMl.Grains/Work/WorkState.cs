using System.Text.Json.Serialization;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Persistent state of a task. Serialized only by storage, as JSON, because the grain does not migrate.</summary>
internal sealed record WorkState : IWorkState<WorkState>
{
    /// <summary>Null if the task does not exist.</summary>
    public WorkSpec? Spec { get; init; }

    public WorkStateMachine Course { get; init; } = new();

    public long Revision { get; init; }

    public WorkProgress? Progress { get; init; }

    /// <summary>The JSON checkpoint from which the next attempt resumes.</summary>
    public string? Checkpoint { get; init; }

    public string? Result { get; init; }

    public IReadOnlyList<WorkFile> Files { get; init; } = [];

    /// <summary>The task's lineage; null if its kind does not declare its dependencies.</summary>
    public Derivation? Derivation { get; init; }

    /// <summary>The id of the earlier task whose result was reused, if any.</summary>
    public string? FoundIn { get; init; }

    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The owner on whose behalf the task or its children run code, as JSON; null if they run none.</summary>
    public string? CodeOwner { get; init; }

    /// <summary>The identities of the callers who started or resumed the task, directly or through a parent task.</summary>
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>The secret from which the tokens of a script's or notebook's attempts are derived.</summary>
    public string? TokenSecret { get; init; }

    /// <summary>The slots that a script's or notebook's document asks for; they replace the spec's.</summary>
    public WorkNeeds? CodeNeeds { get; init; }

    /// <summary>The accelerator that was chosen for the document's <c>compute</c> key; it replaces the spec's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Accelerator { get; init; }

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WorkState? Trashed { get; init; }

    public WorkState With(
        WorkStateMachine stateMachine,
        long revision,
        WorkProgress? progress,
        DateTimeOffset? expiresAt
    ) =>
        this with
        {
            Course = stateMachine,
            Revision = revision,
            Progress = progress ?? Progress,
            ExpiresAt = expiresAt,
        };
}
