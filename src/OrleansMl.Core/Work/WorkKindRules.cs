using OrleansMl.Contracts;

namespace OrleansMl.Core.Work;

/// <summary>Execution settings for a task kind.</summary>
public sealed class WorkKindRules
{
    /// <summary>The number of concurrent tasks per silo, evaluated once the silo has started.</summary>
    public Func<IServiceProvider, int> Slots { get; set; } = _ => 1;

    /// <summary>Increment when identical inputs would produce a different result, to invalidate cached results.</summary>
    public int Version { get; set; } = 1;

    /// <summary>The number of failed attempts after which the task fails. Lost attempts do not count.</summary>
    public int MaxAttempts { get; set; } = 3;

    /// <summary>The maximum number of queued tasks of this kind in the cluster.</summary>
    public int QueueLimit { get; set; } = 1_000;

    /// <summary>The default retention of a finished task and its files.</summary>
    public TimeSpan KeepFor { get; set; } = TimeSpan.FromDays(7);

    /// <summary>The maximum length of a task's ID. A kind whose child tasks extend the ID leaves room for their suffixes.</summary>
    public int MaxIdLength { get; set; } = ResourceName.MaxLength;

    /// <summary>
    /// Whether a task of this kind waits for child tasks that need compute slots. It then never takes a compute slot itself, which could
    /// be the last one of the cluster or of its project's quota.
    /// </summary>
    public bool WaitsForComputeSlots { get; set; }

    /// <summary>Whether a task replaces its files so often that the earlier ones must be deleted at once, not with the task.</summary>
    public bool ReplacesFiles { get; set; }

    /// <summary>Whether tasks of this kind run users' code, themselves or through child tasks. They require <see cref="Contracts.Trust.Permission.RunCode"/>.</summary>
    public bool RunsCode { get; set; }

    /// <summary>Whether a task of this kind keeps the owner that submits it, so that its child tasks can run code on that owner's behalf.</summary>
    public bool InheritsOwner { get; set; }
}
