using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>Removes the IDs of tasks that a caller may not see from the state of the pool.</summary>
public static class PoolVisibility
{
    /// <summary>Returns the pool as a caller may see it. A slot that another project uses keeps its attempt number but has no task ID.</summary>
    public static TrainingPoolSnapshot Filter(
        this AccessPolicy policy,
        TrainingPoolSnapshot pool,
        AccessGrant caller
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(pool);
        var visible = policy.Visible(caller, Permission.Read, ResourceKind.Task);
        if (visible is null && caller.Models.All)
            return pool;

        return pool with
        {
            Slots =
            [
                .. pool.Slots.Select(slot =>
                    Shows(slot.Run?.Value ?? slot.Work ?? "")
                        ? slot
                        : slot with
                        {
                            Run = null,
                            Work = null,
                        }
                ),
            ],
            Queue = [.. pool.Queue.Where(run => Shows(run.Value))],
        };

        // The pool does not know the models of its tasks, so a caller that is limited to some models sees no IDs.
        bool Shows(string id) => caller.Models.All && visible?.Includes(id) != false;
    }
}
