using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>The persistent state that every task grain has.</summary>
internal interface IWorkState<TSelf>
{
    /// <summary>The task's phase and attempts.</summary>
    WorkStateMachine Course { get; }

    /// <summary>Incremented on every change.</summary>
    long Revision { get; }

    /// <summary>When the task's data expires; null until the task has ended.</summary>
    DateTimeOffset? ExpiresAt { get; }

    /// <summary>The state of a task in the trash; empty for a purged task whose ID stays taken; otherwise null.</summary>
    TSelf? Trashed { get; init; }

    /// <summary>Returns an updated copy. Progress is null if none was reported since the grain was activated.</summary>
    TSelf With(
        WorkStateMachine stateMachine,
        long revision,
        WorkProgress? progress,
        DateTimeOffset? expiresAt
    );
}
