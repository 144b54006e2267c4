namespace OrleansMl.Core.Work;

/// <summary>How the tasks of one kind are shown and deleted.</summary>
public sealed record WorkTraits
{
    public static WorkTraits Default { get; } = new();

    /// <summary>The words before a task's subject, as in "Join features to orders@3". Defaults to the kind's name.</summary>
    public string? Title { get; init; }

    /// <summary>The console route of a task's subject, with the placeholders <c>{subject}</c> and <c>{task}</c>.</summary>
    public string? SubjectPage { get; init; }

    /// <summary>Whether the subject may not exist until the task has succeeded.</summary>
    public bool CreatesSubject { get; init; }

    /// <summary>Whether each task is a part of another task or of a training run. The console lists parts only on request.</summary>
    public bool IsPart { get; init; }

    /// <summary>Whether a task has a log, which its page shows.</summary>
    public bool HasLog { get; init; }

    /// <summary>The status shown for a task that succeeded with a <see cref="WorkOutcome.Rejection"/>, and whether it counts as an error.</summary>
    public (string Text, bool IsError) RejectedStatus { get; init; } = ("rejected", false);

    /// <summary>Extracts the outcome from a JSON result: see <see cref="WorkOutcome.From"/>.</summary>
    public Func<string, WorkOutcome?> ReadOutcome { get; init; } = _ => null;

    /// <summary>The subject's <see cref="Contracts.Deletion.DeletionKinds">kind</see>, if tasks are deleted with it and follow its retention policy.</summary>
    public string? DeletedWith { get; init; }

    /// <summary>Whether finished tasks are by-products, which do not keep their project from being deleted.</summary>
    public bool IsLeftover { get; init; }

    /// <summary>Whether its results hold rows or weights. An erasure then deletes each task that read an erased row, even if it finds no identifier.</summary>
    public bool KeepsRows { get; init; }

    /// <summary>For a kind that purges its uploaded tables when it ends: reads their columns from a JSON result. Null for any other kind.</summary>
    public Func<string, IReadOnlyList<string>>? ReadUploadedColumns { get; init; }

    /// <summary>Whether its result <c>dataset</c> is computed from its inputs alone, so that a backfill may read it.</summary>
    public bool DerivesDataset { get; init; }

    /// <summary>Whether an unfinished task blocks the deletion of the resources that it uses.</summary>
    public bool ProtectsResources { get; init; } = true;
}
