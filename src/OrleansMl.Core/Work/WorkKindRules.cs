using OrleansMl.Contracts;

namespace OrleansMl.Core.Work;

/// <summary>How work of a kind is run.</summary>
public sealed class WorkKindRules
{
    /// <summary>How much of it a silo does at a time; asked when the silo is up.</summary>
    public Func<IServiceProvider, int> Slots { get; set; } = _ => 1;

    /// <summary>Grows when the same would give another result: what was done before is then not found.</summary>
    public int Version { get; set; } = 1;

    /// <summary>Attempts that may fail by themselves before the work does.</summary>
    public int MaxAttempts { get; set; } = 3;

    /// <summary>How much of it may wait in the cluster.</summary>
    public int QueueLimit { get; set; } = 1_000;

    /// <summary>How long it is kept after its end, with its files, where the ask doesn't say.</summary>
    public TimeSpan KeepFor { get; set; } = TimeSpan.FromDays(7);

    /// <summary>The maximum length of a task's ID. A kind whose child tasks extend the ID leaves room for their suffixes.</summary>
    public int MaxIdLength { get; set; } = ResourceName.MaxLength;

    /// <summary>
    /// Whether a task of this kind waits for child tasks that need compute slots. It then never takes a compute slot itself, which could
    /// be the last one of the cluster or of its project's quota.
    /// </summary>
    public bool WaitsForComputeSlots { get; set; }

    /// <summary>Whether tasks of this kind run users' code, themselves or through child tasks. They require <see cref="Contracts.Trust.Permission.RunCode"/>.</summary>
    public bool RunsCode { get; set; }

    /// <summary>Whether a task of this kind keeps the owner that submits it, so that its child tasks can run code on that owner's behalf.</summary>
    public bool InheritsOwner { get; set; }
}
